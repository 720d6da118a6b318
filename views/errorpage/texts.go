package errorpage

import "github.com/nacre-server/nacre/views/i18n"

// Texts contains the texts of error pages.
type Texts struct {
	CannotView string // user
}

var texts = i18n.Add(&Texts{
	CannotView: "%s can't view this page. Ask an administrator for access.",
}, &Texts{
	CannotView: "%s 无权查看此页面。请向管理员申请权限。",
})

// TextsIn returns the texts in the language of w.
func TextsIn(w *i18n.Words) *Texts { return texts.In(w) }

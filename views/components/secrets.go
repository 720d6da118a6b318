package components

import "github.com/nacre-server/nacre/views/i18n"

// RevealForm is the ID of the form that reveals a page's secrets. A button named "secret" reveals a single secret.
const RevealForm = "reveal"

// Reveal is the form that shows the secrets of a page.
type Reveal struct {
	Action, CSRF, Text string
	// FormID replaces RevealForm on a page with several such forms.
	FormID string
}

// SecretTexts contains the texts about hidden values.
type SecretTexts struct {
	Reveal, Download string
	RevealOne        string // key
	// Edit explains the placeholders in the editor. ReadOnly is shown instead to users who can't change the
	// content.
	Edit, ReadOnly string
	// Notes for pages that compare, copy or search contents with hidden values.
	Differ, NotCompared, NotCopied, NotSearched string
	Copied                                      string
}

var secretTexts = i18n.Add(&SecretTexts{
	Reveal: "Reveal secrets", Download: "Download", RevealOne: "Reveal %s",
	Edit:     "Secrets are hidden. Keep a placeholder such as ((hidden)) to leave its value unchanged, or replace it with a new value.",
	ReadOnly: "Secrets are hidden.",
	Differ:   "The newer version has changed a hidden value.", NotCompared: "Hidden values are not compared.", NotCopied: "Hidden values are not copied.",
	NotSearched: "Hidden values are not searched.",
	Copied:      "Copied with placeholders for hidden values",
}, &SecretTexts{
	Reveal: "显示敏感值", Download: "下载", RevealOne: "显示 %s",
	Edit:     "敏感值已隐藏。保留 ((hidden)) 等占位符则原值不变，也可将其替换为新值。",
	ReadOnly: "敏感值已隐藏。",
	Differ:   "新版本修改了隐藏的敏感值。", NotCompared: "不对比隐藏的敏感值。", NotCopied: "不复制隐藏的敏感值。",
	NotSearched: "不查找隐藏的敏感值。",
	Copied:      "已复制，隐藏的敏感值为占位符",
})

// SecretTextsIn returns the texts in the language of w.
func SecretTextsIn(w *i18n.Words) *SecretTexts { return secretTexts.In(w) }

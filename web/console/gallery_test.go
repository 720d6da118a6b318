package console_test

import (
	"net/url"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/server/base/settings"
	"github.com/nacre-server/nacre/views/gallery"
)

func TestGalleryIsServedOnlyWhenEnabled(t *testing.T) {
	t.Parallel()
	signedIn(t).get("/console/gallery").is(404)
	s := signedIn(t, servertest.With(func(set *settings.Settings) { set.ConsoleGallery = true }))
	for _, state := range append([]string{"", "no such state"}, gallery.Frames...) {
		s.get("/console/gallery?"+url.Values{"frame": {state}}.Encode()).is(200, "All components in every state")
	}
}

package httpconn

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/valyala/fasthttp"
)

func TestUploadedFilesStayInMemoryIfConfigured(t *testing.T) {
	t.Parallel()
	const begin, end = "--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"f\"\r\n\r\n", "\r\n--b--\r\n"
	body := begin + strings.Repeat("x", 17<<20) + end
	for _, inMemory := range []bool{false, true} {
		s := start(t, func(c *Config) {
			c.MaxBody, c.FilesInMemory = 20<<20, inMemory
			c.Handler = func(ctx *fasthttp.RequestCtx) {
				header, err := ctx.FormFile("file")
				if err != nil {
					ctx.Error(err.Error(), fasthttp.StatusBadRequest)
					return
				}
				file, err := header.Open()
				if err != nil {
					ctx.Error(err.Error(), fasthttp.StatusBadRequest)
					return
				}
				defer file.Close()
				_, onDisk := file.(*os.File)
				fmt.Fprintf(ctx, "size=%d disk=%t", header.Size, onDisk)
			}
		})
		c, r := dial(t, s.addr)
		go func() {
			_, _ = fmt.Fprintf(c, "POST / HTTP/1.1\r\nHost: h\r\nContent-Type: multipart/form-data; boundary=b\r\nContent-Length: %d\r\n\r\n%s", len(body), body)
		}()
		if code, got := readResponse(t, r); code != 200 || got != fmt.Sprintf("size=%d disk=%t", 17<<20, !inMemory) {
			t.Errorf("in memory: %t, got %d %q", inMemory, code, got)
		}
	}
}

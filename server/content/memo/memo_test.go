package memo

import (
	"bytes"
	"testing"
	"testing/synctest"
	"time"
)

func TestContentIsReadOnceWhileItIsKept(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var m Of[int, []byte]
		expect := func(when string, key int, content []byte, wantRead bool) {
			t.Helper()
			wasRead := false
			got, err := m.Get(key, content, func(b []byte) ([]byte, error) {
				wasRead = true
				return b, nil
			})
			if err != nil || !bytes.Equal(got, content) || wasRead != wantRead {
				t.Errorf("%s: starts with %d, read %v, error %v", when, got[0], wasRead, err)
			}
		}
		buffer, zeros := make([]byte, minContent), make([]byte, minContent)
		expect("at first", 0, buffer, true)
		buffer[0] = 1
		expect("a reused buffer", 0, buffer, true)
		expect("its earlier content", 0, zeros, false)
		for key := range maxContents {
			expect("another key", key+1, zeros, true)
		}
		expect("after many contents", 0, zeros, true)
		expect("a large content", 0, make([]byte, maxBytes), true)
		expect("after a large content", 0, zeros, true)
		<-time.After(2 * lifetime)
		expect("later", 0, zeros, true)
	})
}

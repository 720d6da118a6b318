package memo_test

import (
	"strings"
	"sync"
	"testing"

	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/content/promotion"
)

func TestReadersLeaveSharedResultsIntact(t *testing.T) {
	padding := strings.Repeat("# a long comment\n", 100)
	text := padding + "db:\n  password: Tq7mZ4vRk2\n  hosts:\n    - a\n"
	rules := mask.Default()
	readAll := func() {
		masked := rules.Hide(mask.Either(format.YAML), []byte(text))
		if strings.Contains(string(masked), "Tq7mZ4vRk2") {
			t.Error("the password is visible")
		}
		if all, err := format.Settings(format.YAML, []byte(text)); len(all) != 2 {
			t.Errorf("settings: %v, %v", all, err)
		}
		cells, _ := promotion.Cells(&promotion.File{Type: format.YAML, Versions: []promotion.Version{{Text: []byte(text)}}})
		got, err := promotion.Apply(format.YAML, []byte(text), nil, []promotion.Edit{{ID: cells[0].ID, Remove: true}})
		if string(got) != padding+"db:\n  hosts:\n    - a\n" {
			t.Errorf("edited: %s, %v", got, err)
		}
	}
	var readers sync.WaitGroup
	for range 4 {
		readers.Go(readAll)
	}
	readers.Wait()
	readAll()
}

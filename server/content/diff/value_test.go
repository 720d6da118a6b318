package diff

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestValueMarksChangedWords(t *testing.T) {
	const url = "jdbc:mysql://db-1.prod:3306/orders?useSSL=true&zone=UTC"
	for name, tc := range map[string]struct{ before, after, want string }{
		"two words":       {url, strings.NewReplacer("db-1", "db-2", "true", "false").Replace(url), "jdbc:mysql://[db-1|db-2].prod:3306/orders?useSSL=[true|false]&zone=UTC"},
		"a new parameter": {url, url + "&ssl=1", url + "[|&ssl=1]"},
		"a longer word":   {url, url + "8", "jdbc:mysql://db-1.prod:3306/orders?useSSL=true&zone=[UTC|UTC8]"},
		"an IP address":   {"http://10.0.0.1:8080/orders/api", "http://10.4.2.1:8080/orders/api", "http://10.[0.0|4.2].1:8080/orders/api"},
		"a placeholder":   {"redis://app:((hidden))@cache:6379/0", "redis://app:((hidden-changed))@cache:6379/0", "redis://app:[((hidden))|((hidden-changed))]@cache:6379/0"},
		"Chinese":         {"订单将在十分钟后取消", "订单将在五分钟后取消", "订单将在[十|五]分钟后取消"},
		"a long word":     {"0123456789abcdef0123456789abcdefXX", "0123456789abcdef0123456789abcdefYY", "0123456789abcdef0123456789abcdef[XX|YY]"},
		"unrelated":       {url, "https://example.com/a/b/c/d/e/f/g/h/i/j/k/l/m/n", ""},
	} {
		got := ""
		for _, p := range Value(tc.before, tc.after) {
			if got += p.Same; p.Same == "" {
				got += "[" + p.Before + "|" + p.After + "]"
			}
		}
		if got != tc.want {
			t.Errorf("%s: pieces = %q, want %q", name, got, tc.want)
		}
	}
}

func TestPiecesSpellBothValues(t *testing.T) {
	value := rapid.StringOf(rapid.SampledFrom([]rune("ab1-.:/ 订单é(")))
	rapid.Check(t, func(t *rapid.T) {
		prefix, suffix := value.Draw(t, "prefix"), value.Draw(t, "suffix")
		before, after := prefix+value.Draw(t, "before")+suffix, prefix+value.Draw(t, "after")+suffix
		pieces := Value(before, after)
		gotBefore, gotAfter := "", ""
		for _, p := range pieces {
			gotBefore, gotAfter = gotBefore+p.Same+p.Before, gotAfter+p.Same+p.After
		}
		if pieces != nil && (gotBefore != before || gotAfter != after) {
			t.Fatalf("the pieces spell %q and %q, want %q and %q", gotBefore, gotAfter, before, after)
		}
	})
}

// addressList returns n addresses. Those at the given positions have another port.
func addressList(n int, changed ...int) string {
	list := make([]string, n)
	for i := range list {
		list[i] = fmt.Sprintf("10.%d.%d.%d:80", i>>16, i>>8&255, i&255)
	}
	for _, i := range changed {
		list[i] += "81"
	}
	return strings.Join(list, ",")
}

func TestDistantChangesOfALongValueAreFound(t *testing.T) {
	var everyHundredth, everySecond []int
	for i := range 1000 {
		everyHundredth = append(everyHundredth, 100*i)
	}
	for i := range 250 {
		everySecond = append(everySecond, 2*i)
	}
	for _, tc := range []struct {
		name      string
		addresses int
		changed   []int
	}{
		{name: "two of 500", addresses: 500, changed: []int{3, 495}},
		{name: "half of 500", addresses: 500, changed: everySecond},
		{name: "three of 500,000", addresses: 500_000, changed: []int{3, 250_000, 499_995}},
		{name: "1,000 of 100,000", addresses: 100_000, changed: everyHundredth},
	} {
		t.Run(tc.name, func(t *testing.T) {
			before, after := addressList(tc.addresses), addressList(tc.addresses, tc.changed...)
			got := slices.DeleteFunc(Value(before, after), func(p Piece) bool { return p.Same != "" })
			if want := slices.Repeat([]Piece{{Before: "80", After: "8081"}}, len(tc.changed)); !slices.Equal(got, want) {
				t.Errorf("Value found %d differences, want %d changed ports: %.200v", len(got), len(want), fmt.Sprint(got))
			}
			for _, l := range Lines([]byte(before), []byte(after), Options{}).Lines {
				if len(l.Spans) != len(tc.changed) {
					t.Errorf("the line %c has %d spans, want %d", l.Op, len(l.Spans), len(tc.changed))
				}
			}
		})
	}
}

func TestEditsTurnOneLongTextIntoTheOther(t *testing.T) {
	short := rapid.StringOf(rapid.SampledFrom([]rune("ab1-.:, 订单é(")))
	rapid.Check(t, func(t *rapid.T) {
		var before, after string
		for range rapid.IntRange(1, 6).Draw(t, "parts") {
			same := strings.Repeat(short.Draw(t, "same"), rapid.IntRange(0, 500).Draw(t, "repeats"))
			same += addressList(rapid.IntRange(0, 400).Draw(t, "addresses"))
			before += same + short.Draw(t, "before")
			after += same + short.Draw(t, "after")
		}
		left := rapid.IntRange(0, mostRefinedBytes).Draw(t, "left")
		got, at := "", 0
		for _, e := range edits(before, after, &left) {
			got += before[at:e.a.From] + after[e.b.From:e.b.To]
			at = e.a.To
		}
		if got += before[at:]; got != after {
			t.Fatalf("the edits give %q, want %q", got, after)
		}
	})
}

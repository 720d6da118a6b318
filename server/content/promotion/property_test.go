package promotion

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/nacre-server/nacre/server/content/format"
)

// The tests of this file play edits, and note for each key what they mean. They write all contents by themselves, so
// neither the expected answers nor the expected results come from the code that reads files.

// values are the keys of one stage. "" is a key that it lacks.
type values map[string]string

// fact is what the played edits mean for a key.
type fact struct {
	// own means that the stages have always had their own values.
	own bool
	// isNew means that both stages lacked it at first, and have never had the same value.
	isNew bool
	// source and target say who has changed it since both had the same value.
	source, target bool
	// undone means that the target's change was an undo, and newer that the source has changed it since then.
	undone, newer bool
}

func (f fact) answer(isRemoved bool) Answer {
	switch {
	case !f.source:
		return Leave
	case isRemoved:
		return Decide
	case f.own:
		return Leave
	case !f.target, f.undone && f.newer:
		return Carry
	}
	return Decide
}

// game is one file in two stages.
type game struct {
	*rapid.T
	write                      func(values) string
	source, target             *File
	sourceValues, targetValues values
	facts                      map[string]fact
	revision                   uint64
	serial                     int
}

func newGame(t *rapid.T, typ format.Type, write func(values) string, sourceValues, targetValues values) *game {
	g := &game{T: t, write: write, source: &File{Type: typ}, target: &File{Type: typ}, sourceValues: sourceValues, targetValues: targetValues, facts: make(map[string]fact)}
	if rapid.Bool().Draw(t, "the target is older") {
		g.publish(g.target, targetValues)
	}
	g.publish(g.source, sourceValues)
	if g.target.Versions == nil {
		g.publish(g.target, targetValues)
	}
	return g
}

func (g *game) publish(f *File, v values) {
	g.revision++
	f.Versions = append(f.Versions, Version{Text: []byte(g.write(v)), Revision: g.revision})
	g.Logf("source: %t\n%s", f == g.source, f.text())
}

// publishPromoted publishes the target's values as a promotion.
func (g *game) publishPromoted() {
	g.publish(g.target, g.targetValues)
	g.target.Versions[len(g.target.Versions)-1].Promoted = g.source.Versions[len(g.source.Versions)-1].Revision
}

// fresh returns a value that no stage has had.
func (g *game) fresh() string {
	g.serial++
	return fmt.Sprint(100 + g.serial)
}

// try gives a stage other values, and undoes that.
func (g *game) try(f *File, now values, key string, tried ...string) {
	for _, value := range tried {
		trial := maps.Clone(now)
		trial[key] = value
		g.publish(f, trial)
	}
	g.publish(f, now)
}

// carry promotes differences, and checks the result against the target's values.
func (g *game) carry(picks []Pick, same func(got string) bool) {
	text, err := Update(g.source.text(), new(format.Contents).Of(g.source.Type, g.target.text()), picks)
	if err != nil || !same(string(text)) {
		g.Fatalf("%v\ngot:\n%s\nwant:\n%s", err, text, g.write(g.targetValues))
	}
	g.publishPromoted()
}

// plainKeys are spelled alike in pairs. The keys of fixedKeys are never removed, so that each keeps its spelling.
var (
	plainKeys = []string{"retries", "mock", "extra"}
	fixedKeys = []string{"node-1-11", "node-11-1", "zh-CN", "zh_CN"}
)

// emptySection is a key whose only value is an empty section.
const emptySection = "tls"

func writeKeys(line string) func(values) string {
	return func(v values) (text string) {
		for _, key := range slices.Sorted(maps.Keys(v)) {
			if v[key] != "" {
				text += fmt.Sprintf(line, key, v[key])
			}
		}
		return text
	}
}

func sortedLines(text string) []string { return slices.Sorted(strings.Lines(text)) }

func (g *game) editSource(key, value string) {
	f := g.facts[key]
	f.source, f.newer = true, true
	g.sourceValues[key], g.facts[key] = value, f
	g.publish(g.source, g.sourceValues)
}

// promoteKeys carries what is to be carried, and takes some of the keys that need a decision. It may undo that.
func (g *game) promoteKeys() {
	before := maps.Clone(g.targetValues)
	var picks []Pick
	for _, d := range Compare(g.source, g.target) {
		if d.Answer == Carry || d.Answer == Decide && rapid.Bool().Draw(g.T, "take "+d.Key) {
			picks = append(picks, Pick{Difference: &d})
			g.targetValues[d.Key] = g.sourceValues[d.Key]
		}
	}
	if picks == nil {
		return
	}
	g.carry(picks, func(got string) bool { return slices.Equal(sortedLines(got), sortedLines(g.write(g.targetValues))) })
	undoes := rapid.IntRange(0, 2).Draw(g.T, "undo") == 0
	for _, p := range picks {
		was := g.facts[p.Key]
		hadSourceValue := !was.own && (!was.target || was.undone)
		g.facts[p.Key] = fact{target: undoes, undone: undoes && hadSourceValue}
	}
	if undoes {
		g.targetValues = before
		g.publish(g.target, g.targetValues)
	}
}

func (g *game) checkKeys() {
	want := make(map[string]Answer)
	for key := range g.sourceValues {
		if g.sourceValues[key] != g.targetValues[key] {
			want[key] = g.facts[key].answer(g.sourceValues[key] == "")
		}
	}
	got := make(map[string]Answer)
	for _, d := range Compare(g.source, g.target) {
		got[d.Key] = d.Answer
	}
	if !maps.Equal(got, want) {
		g.Fatalf("got %v, want %v from %+v", got, want, g.facts)
	}
}

func TestKeysGetTheAnswersOfTheirEdits(t *testing.T) {
	for typ, line := range map[format.Type]string{format.YAML: "%s: %s\n", format.Properties: "%s=%s\n", format.TOML: "%s = %s\n"} {
		t.Run(string(typ), rapid.MakeCheck(func(t *rapid.T) {
			sourceValues := values{"retries": "3", "mock": "1", "extra": "", "node-1-11": "4", "node-11-1": "5", "zh-CN": "6", "zh_CN": "7"}
			targetValues := maps.Clone(sourceValues)
			targetValues["mock"] = "0"
			g := newGame(t, typ, writeKeys(line), sourceValues, targetValues)
			g.facts["mock"] = fact{own: true}
			g.facts["extra"] = fact{isNew: true}
			anyKey := rapid.SampledFrom(slices.Concat(plainKeys, plainKeys, fixedKeys))
			removed := make(map[string]bool)
			t.Repeat(map[string]func(*rapid.T){
				"":        func(*rapid.T) { g.checkKeys() },
				"promote": func(*rapid.T) { g.promoteKeys() },
				"change": func(t *rapid.T) {
					if key := anyKey.Draw(t, "key"); !removed[key] {
						g.editSource(key, g.fresh())
					}
				},
				"remove": func(t *rapid.T) {
					if key := rapid.SampledFrom(plainKeys[:2]).Draw(t, "key"); !removed[key] {
						removed[key] = true
						g.editSource(key, "")
					}
				},
				"add an empty section": func(*rapid.T) {
					if typ != format.Properties && g.sourceValues[emptySection] == "" {
						g.editSource(emptySection, "{}")
					}
				},
				"hot fix": func(t *rapid.T) {
					key := anyKey.Draw(t, "key")
					f := g.facts[key]
					f.own = f.own || f.isNew && f.source && !f.target // the target adds it after the source
					f.target, f.undone = true, false
					g.targetValues[key], g.facts[key] = g.fresh(), f
					g.publish(g.target, g.targetValues)
				},
				"trial in the source": func(t *rapid.T) {
					key := anyKey.Draw(t, "key")
					if f := g.facts[key]; f.own && !removed[key] || !f.source && !f.target {
						g.try(g.source, g.sourceValues, key, g.fresh(), g.targetValues[key])
					} else {
						g.try(g.source, g.sourceValues, key, g.fresh())
					}
				},
				"trial in the target": func(t *rapid.T) {
					if key := anyKey.Draw(t, "key"); g.targetValues[key] != "" && !g.facts[key].undone {
						g.try(g.target, g.targetValues, key, g.fresh())
					}
				},
			})
		}))
	}
}

// fewestCarried is how many promotions a test must have checked. With -short, rapid plays a fifth of the games, each half as long.
func fewestCarried() int {
	if testing.Short() {
		return 2
	}
	return 20
}

// Whatever the answer is, a carried text has exactly the lines that the source has changed since the last promotion.
func TestLinesGetTheAnswersOfTheirEdits(t *testing.T) {
	names := []string{"a", "b", "c", "own"}
	carried := 0
	rapid.Check(t, func(t *rapid.T) {
		sourceValues := values{"a": "1", "b": "2", "c": "3", "own": "4"}
		targetValues := maps.Clone(sourceValues)
		targetValues["own"] = rapid.SampledFrom([]string{"4", "5"}).Draw(t, "own line")
		g := newGame(t, format.Text, writeKeys("%s is %s\n--\n--\n"), sourceValues, targetValues)
		base := maps.Clone(sourceValues) // the source at the last promotion
		name := rapid.SampledFrom(names[:3])
		t.Repeat(map[string]func(*rapid.T){
			"change": func(t *rapid.T) { g.editSource(name.Draw(t, "line"), g.fresh()) },
			"trial":  func(t *rapid.T) { g.try(g.source, g.sourceValues, "own", g.fresh(), g.targetValues["own"]) },
			"hot fix": func(t *rapid.T) {
				g.targetValues[name.Draw(t, "line")] = g.fresh()
				g.publish(g.target, g.targetValues)
			},
			"promote": func(t *rapid.T) {
				changed := slices.DeleteFunc(slices.Clone(names), func(n string) bool { return g.sourceValues[n] == base[n] })
				conflicts := slices.ContainsFunc(changed, func(n string) bool { return g.targetValues[n] != base[n] })
				list := Compare(g.source, g.target)
				isOpen := len(list) == 1 && list[0].IsOpen()
				if isOpen != (len(changed) > 0) || conflicts && list[0].Answer != Decide {
					t.Fatalf("%s, but the source has changed %v, with conflicts: %t", describe(list), changed, conflicts)
				}
				if !isOpen || list[0].Answer != Carry {
					return
				}
				before := maps.Clone(g.targetValues)
				for _, n := range changed {
					g.targetValues[n] = g.sourceValues[n]
				}
				g.carry([]Pick{{Difference: &list[0]}}, func(got string) bool { return got == g.write(g.targetValues) })
				base = maps.Clone(g.sourceValues)
				carried++
				if rapid.Bool().Draw(t, "undo") {
					g.targetValues = before
					g.publish(g.target, g.targetValues)
				}
			},
		})
	})
	if carried < fewestCarried() {
		t.Errorf("only %d texts were carried", carried)
	}
}

// A carried list gains exactly the items that the source has added since the last promotion, in the source's order.
func TestListsGetTheAnswersOfTheirEdits(t *testing.T) {
	write := func(v values) string { return "l:\n  - " + strings.Join(strings.Fields(v["l"]), "\n  - ") + "\n" }
	carried := 0
	rapid.Check(t, func(t *rapid.T) {
		g := newGame(t, format.YAML, write, values{"l": "a b"}, values{"l": rapid.SampledFrom([]string{"a b", "a b own", "own a b"}).Draw(t, "target")})
		var added []string
		insert := func(t *rapid.T, v values) string {
			items, item := strings.Fields(v["l"]), g.fresh()
			v["l"] = strings.Join(slices.Insert(items, rapid.IntRange(0, len(items)).Draw(t, "at"), item), " ")
			return item
		}
		t.Repeat(map[string]func(*rapid.T){
			"add": func(t *rapid.T) {
				added = append(added, insert(t, g.sourceValues))
				g.publish(g.source, g.sourceValues)
			},
			"hot fix": func(t *rapid.T) {
				insert(t, g.targetValues)
				g.publish(g.target, g.targetValues)
			},
			"trial": func(*rapid.T) { g.try(g.source, g.sourceValues, "l", g.fresh()) },
			"promote": func(t *rapid.T) {
				list := Compare(g.source, g.target)
				if isOpen := len(list) == 1 && list[0].IsOpen(); isOpen != (added != nil) {
					t.Fatalf("%s, but the source has added %v", describe(list), added)
				}
				if added == nil || list[0].Answer != Carry {
					return
				}
				before := g.targetValues["l"]
				g.carry([]Pick{{Difference: &list[0]}}, func(got string) bool {
					items := strings.Fields(strings.NewReplacer("l:", "", "-", "").Replace(got))
					g.targetValues["l"] = strings.Join(items, " ")
					inSource := strings.Fields(g.sourceValues["l"])
					keepsOwn := strings.Join(without(items, added), " ") == before && len(without(added, items)) == 0
					return keepsOwn && slices.Equal(without(items, without(items, inSource)), without(inSource, without(inSource, items)))
				})
				added = nil
				carried++
				if rapid.IntRange(0, 2).Draw(t, "undo") == 0 {
					g.targetValues["l"] = before
					g.publish(g.target, g.targetValues)
				}
			},
		})
	})
	if carried < fewestCarried() {
		t.Errorf("only %d lists were carried", carried)
	}
}

func without(items, others []string) []string {
	return slices.DeleteFunc(slices.Clone(items), func(item string) bool { return slices.Contains(others, item) })
}

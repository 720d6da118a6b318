package api

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/nacre-server/nacre/app/servertest"
	"github.com/nacre-server/nacre/internal/testutil/trials"
)

// The files whose names start with doors test that a write does what was asked, through every door: Nacre's API, Nacos'
// APIs, the command line and the console. TESTING.md explains how to add a row.

// area is a part of the table.
type area struct {
	actions []action
	// notPlayed has the reason why a route, command or form has no row. TestEveryWriteHasARow prints the keys.
	notPlayed map[string]string
}

func areas() []area {
	return []area{configWrites(), reviewWrites(), transferWrites(), serviceWrites(), accessWrites(), operatorWrites()}
}

// action is a row of the table: one thing that a user wants, and the doors through which they can ask for it.
// In all its texts, {name} stands for a variable of the world, such as {ns}.
type action struct {
	name string
	// start starts the server that the row's worlds share. The default is a single server that requires logins.
	start func(*testing.T) *servertest.Server
	// alone gives each world its own server, for a write that no namespace confines. That costs much more.
	alone bool
	// given creates the starting state. It may be nil.
	given func(*world)
	// stored describes everything that the action, or one of its further inputs, can change.
	stored func(*world) string
	// want lists texts that are stored after the action, and `gone` texts that were stored before it and are not afterwards.
	want, gone []string
	// refused means that every door must refuse the action, and store nothing.
	refused bool
	doors   []door
	inputs  sampleSet

	// relative is the reason why a second call may change something again.
	relative string
	// repeatFails is the reason why a second call may be refused, such as "already exists".
	repeatFails string

	// meanwhile is a colleague's write between the preview and the yes. The yes must then write nothing.
	meanwhile func(*world)
	// survives is a text that `meanwhile` stores in a field that the action doesn't edit. The yes may then write, but must keep it.
	survives string
	// unguarded is the reason why the action has no `meanwhile` although a door shows a preview.
	unguarded string
}

// door is one way to ask for an action. It sets exactly one of route, command and page.
type door struct {
	// route is a request such as "PUT /config?dataId=a". Paths are below /nacre/v1, unless they start with /nacos/.
	route string
	// body is JSON, or a form for Nacos' routes.
	body   string
	header map[string]string
	// conditional means that the request or command names the state that it is based on, so that `meanwhile` must stop it.
	conditional bool

	// command has the arguments of nacre. It runs as in a script, with `files` in the folder {dir}.
	command []string
	files   map[string]string
	environ []string
	stdin   string
	// asks means that the command asks "[y/N]" at a terminal, if --yes is left out.
	asks bool

	// page is the address in the console at which the user starts, and `steps` are the forms that they submit from there.
	page  string
	steps []step

	// as is the user, by default the administrator `operator`.
	as string
	// differs is the reason why the door stores something else than the row's first door. `want` and `gone` still apply.
	differs string
	// These override the fields of the action.
	relative, repeatFails, unguarded string
	inputs                           sampleSet
}

// entrance is what the three kinds of doors have in common.
type entrance interface {
	// names returns the routes, commands or forms that the door uses, as TestEveryWriteHasARow prints them.
	names() []string
	// further lists the inputs that the door accepts, and that the row doesn't give.
	further(*world) []input
	// open does everything before the write, with further inputs. It returns the write, which can be called again.
	open(w *world, extra ...input) (send func() reply)
}

// reply is what a door answered.
type reply struct {
	failed bool
	text   string
}

func (d *door) entrances() []entrance {
	switch {
	case d.route != "":
		return []entrance{routeDoor{d}}
	case d.command != nil:
		return []entrance{commandDoor{door: d}}
	}
	return []entrance{formDoor{door: d}, formDoor{door: d, pressesFilled: true}}
}

func TestDoors(t *testing.T) {
	t.Parallel()
	for _, part := range areas() {
		for row, a := range part.actions {
			t.Run(a.name, func(t *testing.T) {
				t.Parallel()
				playAction(t, &a, row)
			})
		}
	}
}

// playAction plays all doors of an action. With -short, it tries further inputs and a colleague's write only at every third door.
// `row` shifts that choice, so that each kind of door is tried in some rows.
func playAction(t *testing.T, a *action, row int) {
	var shared *site
	if !a.alone {
		shared = newSite(t, a)
	}
	first := ""
	for i := range a.doors {
		d := &a.doors[i]
		for _, e := range d.entrances() {
			t.Run(fmt.Sprint(e), func(t *testing.T) {
				p := &play{t: t, action: a, door: d, entrance: e, site: shared}
				if form, ok := e.(formDoor); ok && form.repeatsEnter(p.untouched()) {
					return
				}
				p.once()
				if a.refused || t.Failed() {
					return
				}
				if first == "" {
					first = p.result
				}
				p.agreesWith(first)
				p.withoutCondition()
				if trials.LeavesOut(row + i) {
					return
				}
				p.withFurtherInputs()
				p.besideColleague()
				p.withoutHiddenFields()
			})
		}
	}
}

// play is one door of one action.
type play struct {
	t        *testing.T
	action   *action
	door     *door
	entrance entrance
	site     *site
	// spare is a world that still has the starting state, or nil.
	spare *world
	// before and `result` are what is stored before and after the plain action.
	before, result string
}

// untouched returns a world in the starting state. Worlds are used until something is written to them.
func (p *play) untouched() *world {
	if p.spare == nil {
		s := p.site
		if s == nil {
			s = newSite(p.t, p.action)
		}
		p.spare = s.newWorld(p.t, p.action)
	}
	if p.before == "" {
		p.before = p.spare.stored()
	}
	return p.spare
}

// try opens the door with further inputs, and returns what is stored afterwards.
func (p *play) try(extra ...input) (string, reply) {
	w := p.untouched()
	answer := p.entrance.open(w, extra...)()
	after := w.stored()
	if after != p.before || len(p.door.steps) > 1 { // an earlier step may have left a draft
		p.spare = nil
	}
	mayFailPartly := slices.ContainsFunc(extra, func(in input) bool { return in.mayFailPartly })
	if answer.failed && after != p.before && !mayFailPartly {
		p.t.Errorf("with %v, the write failed, but stored something: %s\n%s", extra, answer.text, difference(p.before, after))
	}
	return after, answer
}

// once checks the plain action, and that a second call changes nothing.
func (p *play) once() {
	t, a := p.t, p.action
	w := p.untouched()
	p.spare = nil
	send := p.entrance.open(w)
	answer := send()
	p.result = w.stored()
	if a.refused {
		if !answer.failed || p.result != p.before {
			t.Errorf("want a refusal that stores nothing, got %s\n%s", answer.text, difference(p.before, p.result))
		}
		return
	}
	if answer.failed || p.result == p.before {
		t.Fatalf("want a write, but it failed or stored nothing: %s", answer.text)
	}
	for _, text := range a.want {
		if !strings.Contains(p.result, text) {
			t.Errorf("want %q in what is stored, got\n%s", text, p.result)
		}
	}
	for _, text := range a.gone {
		if !strings.Contains(p.before, text) || strings.Contains(p.result, text) {
			t.Errorf("want %q only before the write, got before:\n%s\nafter:\n%s", text, p.before, p.result)
		}
	}
	if a.relative != "" || p.door.relative != "" {
		return
	}
	answer = send()
	if again := w.stored(); again != p.result {
		t.Errorf("want no change by a second call, got %s\n%s", answer.text, difference(p.result, again))
	}
	hasCondition := p.door.conditional || p.door.page != ""
	if answer.failed && !hasCondition && a.repeatFails == "" && p.door.repeatFails == "" {
		t.Errorf("want a second call to succeed, because its goal is reached, got %s", answer.text)
	}
}

func (p *play) agreesWith(first string) {
	switch isListed := p.door.differs != ""; {
	case p.result != first && !isListed:
		p.t.Errorf("want the same as through the first door (-), got (+):\n%s", difference(first, p.result))
	case p.result == first && isListed:
		p.t.Errorf("the door is listed as different (%s), but stores the same as the first", p.door.differs)
	}
}

// withFurtherInputs checks that each further input changes the outcome or is refused, and that harmless surplus is let through.
func (p *play) withFurtherInputs() {
	further := p.entrance.further(p.untouched())
	for _, in := range further {
		s, isKnown := findSample(in.name, p.door.inputs, p.action.inputs, commonSamples())
		if s.noEffect != "" {
			continue
		}
		in.mayFailPartly = s.partial != ""
		if s.value != "" {
			in.value = s.value
		}
		if !isKnown && !in.hasDefault {
			p.t.Errorf("the input %s needs a valid value in the row's inputs", in.name)
			continue
		}
		variants := []input{in}
		if s.narrows {
			in.value = ""
			variants = append(variants, in)
		}
		for _, variant := range variants {
			if after, answer := p.try(variant); after == p.result {
				p.t.Errorf("want %v to change the outcome or be refused, but it was dropped: %s", variant, answer.text)
			}
		}
	}
	// This also shows that two worlds can store the same. Otherwise every input would seem to change the outcome.
	var surplus []input
	if route, isRoute := p.entrance.(routeDoor); isRoute {
		surplus = route.harmless(p.untouched())
	}
	if after, answer := p.try(surplus...); after != p.result {
		p.t.Errorf("want the same in another world, with the surplus %v, got %s\n%s", surplus, answer.text, difference(p.result, after))
	}
}

// besideColleague checks that a yes applies only to what was shown.
func (p *play) besideColleague() {
	a, d := p.action, p.door
	hasPreview := d.conditional || d.asks || d.page != ""
	if !hasPreview || d.unguarded != "" || a.meanwhile == nil && a.unguarded != "" {
		return
	}
	if a.meanwhile == nil {
		p.t.Fatal("the door shows a preview, so the row needs `meanwhile`, or a reason in `unguarded`")
	}
	e := p.entrance
	if d.asks {
		e = commandDoor{door: d, atTerminal: true}
	}
	w := p.untouched()
	p.spare = nil
	send := e.open(w)
	a.meanwhile(w)
	theirs := w.stored()
	if theirs == p.before {
		p.t.Fatal("want `meanwhile` to change what is stored")
	}
	answer := send()
	switch after := w.stored(); {
	case a.survives != "" && !strings.Contains(after, a.survives):
		p.t.Errorf("want the colleague's %q to survive, got %s\n%s", a.survives, answer.text, difference(theirs, after))
	case a.survives == "" && after != theirs:
		p.t.Errorf("want no write after the colleague's, got %s\n%s", answer.text, difference(theirs, after))
	}
}

// difference lists the lines that only one of two states has.
func difference(a, b string) string {
	var out strings.Builder
	only := func(sign, text, other string) {
		others := strings.Split(other, "\n")
		for line := range strings.SplitSeq(text, "\n") {
			if i := slices.Index(others, line); i >= 0 {
				others = slices.Delete(others, i, i+1)
			} else {
				fmt.Fprintln(&out, sign, line)
			}
		}
	}
	only("-", a, b)
	only("+", b, a)
	return out.String()
}

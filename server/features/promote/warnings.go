package promote

import "github.com/nacre-server/nacre/server/content/format"

// newSlips returns the warnings of the content check that f.Change would add to the target, such as a new key that .NET reads as an
// existing one. Both contents have their secrets hidden.
func (f *PromotedFile) newSlips(parsed *format.Contents) (slips []format.Problem) {
	typ := stageType(f.Source)
	problems := parsed.Of(typ, f.Change.Content).Check()
	known := make(map[string]int)
	if f.Target != nil && len(problems) > 0 {
		for _, p := range parsed.Of(typ, f.Target.Content.Masked()).Check() {
			known[identityOf(p)]++
		}
	}
	for _, p := range problems {
		identity := identityOf(p)
		known[identity]--
		if known[identity] < 0 {
			slips = append(slips, p)
		}
	}
	return slips
}

// identityOf leaves out the numbers in a problem's text, because lines move.
func identityOf(p format.Problem) string {
	identity := p.Code
	for _, arg := range p.Args {
		if text, ok := arg.(string); ok {
			identity += "\x00" + text
		}
	}
	return identity
}

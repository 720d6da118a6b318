package settings

import "net/url"

const masked = "********"

// Line describes one setting for display.
type Line struct {
	Name string
	// Value is the current value, masked if it is a secret.
	Value string
	// From is the source of the value.
	From Source
	// Env is the environment variable of the setting.
	Env string
	// Values describes the allowed values. Default is the value if the setting is omitted.
	Values, Default string
	// Help is a sentence that explains the setting.
	Help string
	// Bare reports whether the flag can be used without a value, which means on.
	Bare bool

	isMasked bool
}

// IsMasked reports whether Value hides a secret, so that it can't be used as a setting.
func (l Line) IsMasked() bool { return l.isMasked }

// Describe returns every setting with its value and source, in a fixed order.
func (s Settings) Describe() []Line {
	lines := make([]Line, len(options))
	for i, o := range options {
		l := Line{Name: o.name, Value: o.get(&s), From: FromDefault, Env: Env(o.name),
			Values: o.values, Default: o.def, Help: o.help, Bare: o.flag}
		if from, ok := s.from[o.name]; ok {
			l.From = from
		}
		if o.secret && l.Value != "" {
			l.Value = masked
		}
		if u, err := url.Parse(l.Value); err == nil && u.Host != "" && u.User != nil {
			l.Value = u.Redacted()
		}
		l.isMasked = l.Value != o.get(&s)
		lines[i] = l
	}
	return lines
}

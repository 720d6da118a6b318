package serve

import (
	"fmt"
	"reflect"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/base/settings"
)

// flagValue is the flag of a setting. It only records the value; package settings validates it.
type flagValue struct {
	set   bool
	value string
}

// Decode implements kong.MapperValue.
func (g *flagValue) Decode(ctx *kong.DecodeContext) error {
	g.set = true
	return ctx.Scan.PopValueInto("value", &g.value)
}

// boolFlagValue is like flagValue, but for flags that may be set without a value, which means "on".
type boolFlagValue flagValue

// IsBool implements kong.BoolMapperValue.
func (g *boolFlagValue) IsBool() bool { return true }

// Decode implements kong.MapperValue.
func (g *boolFlagValue) Decode(ctx *kong.DecodeContext) error {
	g.set, g.value = true, "on"
	next := ctx.Scan.Peek()
	if _, isSwitch := settings.ParseSwitch(fmt.Sprint(next.Value)); isSwitch || next.Type == kong.FlagValueToken {
		g.value = fmt.Sprint(ctx.Scan.Pop().Value)
	}
	return nil
}

// switchFlagValue is like flagValue, but for the other switches, whose help shows a value. Without one, they are on.
type switchFlagValue flagValue

// Decode implements kong.MapperValue.
func (g *switchFlagValue) Decode(ctx *kong.DecodeContext) error {
	if !ctx.Scan.Peek().IsValue() {
		g.set, g.value = true, "on"
		return nil
	}
	return (*flagValue)(g).Decode(ctx)
}

// settingFlags adds a flag for each setting to a command. kong requires a struct, so one is built from the list in
// package settings.
type settingFlags struct {
	kong.Plugins
	lines  []settings.Line
	target reflect.Value
}

func (f *settingFlags) Init() {
	f.lines = settings.Default().Describe()
	fields := make([]reflect.StructField, len(f.lines))
	for i, l := range f.lines {
		kind, values := reflect.TypeFor[flagValue](), l.Values
		if l.Bare {
			kind = reflect.TypeFor[boolFlagValue]()
		} else if values == "on|off" {
			kind = reflect.TypeFor[switchFlagValue]()
		}
		help := l.Help
		if l.Default != "" && !l.Bare {
			help = fmt.Sprintf("%s Default %s.", help, l.Default)
		}
		help = fmt.Sprintf("%s ($$%s)", help, l.Env)
		tag := fmt.Sprintf("name:%q help:%q placeholder:%q", l.Name, help, values)
		fields[i] = reflect.StructField{Name: "F" + strings.ReplaceAll(l.Name, "-", "_"), Type: kind, Tag: reflect.StructTag(tag)}
	}
	f.target = reflect.New(reflect.StructOf(fields))
	f.Plugins = kong.Plugins{f.target.Interface()}
}

// load returns the settings from flags, environment and file.
func (f *settingFlags) load(environ []string) (settings.Settings, []string, error) {
	return settings.Load(f.input(environ))
}

func (f *settingFlags) input(environ []string) settings.Input {
	flags := make(map[string]string)
	for i, l := range f.lines {
		if g := f.target.Elem().Field(i).Convert(reflect.TypeFor[flagValue]()).Interface().(flagValue); g.set {
			flags[l.Name] = g.value
		}
	}
	command.ResolveSettingsFile(flags)
	return settings.Input{Flags: flags, Environ: environ}
}

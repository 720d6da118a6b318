package cli

import (
	"fmt"
	"reflect"

	"github.com/alecthomas/kong"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/settings"
)

// switchMapper gives the switches of all commands the spellings of the server's settings, such as --dry-run=off.
type switchMapper struct{}

// IsBool implements kong.BoolMapper.
func (switchMapper) IsBool() bool { return true }

// Decode implements kong.Mapper.
func (switchMapper) Decode(ctx *kong.DecodeContext, target reflect.Value) error {
	text := "on"
	if ctx.Scan.Peek().Type == kong.FlagValueToken {
		text = fmt.Sprint(ctx.Scan.Pop().Value)
	}
	on, ok := settings.ParseSwitch(text)
	if !ok {
		return fmt.Errorf("must be on or off, not %q", text)
	}
	target.SetBool(on)
	return nil
}

// decodeDuration gives the durations of all commands the spellings of the console and of searches, such as 1d.
func decodeDuration(ctx *kong.DecodeContext, target reflect.Value) error {
	var text string
	if err := ctx.Scan.PopValueInto("duration", &text); err != nil {
		return err
	}
	d, ok := clock.ParseDuration(text)
	if !ok {
		return fmt.Errorf("must be a positive duration such as 30s, 1h30m or 1d, not %q", text)
	}
	target.SetInt(int64(d))
	return nil
}

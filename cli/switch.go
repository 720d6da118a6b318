package cli

import (
	"fmt"
	"reflect"

	"github.com/alecthomas/kong"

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

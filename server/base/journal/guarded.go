package journal

import (
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/nacre-server/nacre/server/base/fault"
)

// KindGuarded is the kind of a Guarded command. It belongs to no domain.
const KindGuarded Kind = 99

// Guard is a Domain whose commands can guard those of other domains.
type Guard interface {
	// Check returns why cmd is refused as a guard, or nil if Execute will accept it. It changes nothing. An error means
	// that the command can't be decoded.
	Check(cmd Command) (*fault.Error, error)
	// ExecuteGuard is like Execute, after the guarded command was accepted with this outcome.
	ExecuteGuard(cmd Command, guarded Outcome) (Outcome, []Change, error)
}

// Guarded is two commands of different domains that take effect together or not at all. The journal checks Guard,
// executes Command and, unless its outcome has an error, executes Guard.
type Guarded struct{ Guard, Command Command }

// GuardedOutcome is the outcome of a Guarded command. SubmitMessage returns only the embedded Outcome.
type GuardedOutcome struct {
	// Outcome is that of the inner command, or the guard's refusal in the same type.
	Outcome
	// Guards are the outcomes of the guards, or nil if they weren't executed.
	Guards []Outcome
}

// Encode returns g as one command.
func (g Guarded) Encode() Command { return guarded(g.Guard, g.Command) }

func guarded(parts ...Command) Command {
	return Command{Kind: KindGuarded, Body: EncodeEntry(Origin{}, parts)}
}

// Parts returns the commands of domains that c consists of: its guards, if any, and then the inner command.
func (c Command) Parts() ([]Command, error) {
	if c.Kind != KindGuarded {
		return []Command{c}, nil
	}
	_, parts, err := DecodeEntry(c.Body)
	if err != nil || len(parts) < 2 {
		return nil, fmt.Errorf("decode guarded command: %w", errEntry)
	}
	return parts, nil
}

func (all Domains) executeGuarded(cmd Command) (Outcome, []Change, error) {
	parts, err := cmd.Parts()
	if err != nil {
		return nil, nil, err
	}
	domains, last := make([]Domain, len(parts)), len(parts)-1
	for i, part := range parts {
		if domains[i], err = all.Of(part.Kind); err != nil {
			return nil, nil, err
		}
	}
	for i, part := range parts[:last] {
		var refusal *fault.Error
		// A command of the guard's own domain could invalidate the check.
		guard, ok := domains[i].(Guard)
		if !ok || slices.ContainsFunc(parts[i+1:], func(c Command) bool { return domains[i].Owns(c.Kind) }) {
			refusal = fault.New(fault.Invalid, "a command of kind %d can't guard one of kind %d", part.Kind, parts[last].Kind)
		} else if refusal, err = guard.Check(part); err != nil {
			return nil, nil, err
		}
		if refusal != nil {
			return GuardedOutcome{Outcome: domains[last].Refused(refusal)}, nil, nil
		}
	}
	out, changes, err := domains[last].Execute(parts[last])
	result := GuardedOutcome{Outcome: out}
	for i := 0; i < last && err == nil && out.Err() == nil; i++ {
		guardOut, more, failure := domains[i].(Guard).ExecuteGuard(parts[i], out)
		result.Guards, changes, err = append(result.Guards, guardOut), append(changes, more...), failure
	}
	return result, changes, err
}

// GuardMessage is a command that guards another one; see Guarded. Several domains can contribute one each.
type GuardMessage struct {
	Kind Kind
	Body proto.Message
}

// withGuards returns cmd with its guards, if there are any.
func withGuards(j Journal, cmd Command, guards []GuardMessage) (Command, error) {
	if len(guards) == 0 {
		return cmd, nil
	}
	var parts []Command
	for _, g := range guards {
		guard, err := encode(j, g.Kind, proto.Clone(g.Body))
		if err != nil {
			return cmd, err
		}
		parts = append(parts, guard)
	}
	return guarded(append(parts, cmd)...), nil
}

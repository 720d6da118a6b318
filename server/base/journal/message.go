package journal

import (
	"context"
	"fmt"
	"time"

	"google.golang.org/protobuf/proto"
)

// SubmitMessage submits a command with body m and returns the outcome. It waits at most limit. It returns the
// error of Submit, or the error of the outcome if the command was rejected. The guards take effect with it.
func SubmitMessage[O Outcome](ctx context.Context, j Journal, limit time.Duration, kind Kind, m proto.Message, guards ...GuardMessage) (O, error) {
	var none O
	cmd, err := encode(j, kind, m)
	if err == nil {
		cmd, err = withGuards(j, cmd, guards)
	}
	if err != nil {
		return none, err
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	res, err := j.Submit(ctx, cmd)
	if err != nil {
		return none, err
	}
	if guarded, ok := res.Outcome.(GuardedOutcome); ok {
		res.Outcome = guarded.Outcome
	}
	out, ok := res.Outcome.(O)
	if !ok {
		return none, fmt.Errorf("command of kind %d returned the outcome of another domain: %T", kind, res.Outcome)
	}
	return out, out.Err()
}

// encode returns the command with body m, adapted to the nodes of j.
func encode(j Journal, kind Kind, m proto.Message) (Command, error) {
	if fix := olderNodes(j); fix != "" {
		if err := laterFields.adapt(m.ProtoReflect(), fix); err != nil {
			return Command{}, err
		}
	}
	body, err := proto.Marshal(m)
	return Command{Kind: kind, Body: body}, err
}

// Messages has the message type of each kind of command of a domain. The values are only used as prototypes.
type Messages map[Kind]proto.Message

// Decode returns the body of cmd as a new message.
func (all Messages) Decode(cmd Command) (proto.Message, error) {
	prototype, ok := all[cmd.Kind]
	if !ok {
		return nil, fmt.Errorf("unknown command kind %d, written by a newer version", cmd.Kind)
	}
	m := prototype.ProtoReflect().New().Interface()
	if err := proto.Unmarshal(cmd.Body, m); err != nil {
		return nil, fmt.Errorf("decode %s (command kind %d): %w", proto.MessageName(m), cmd.Kind, err)
	}
	return m, nil
}

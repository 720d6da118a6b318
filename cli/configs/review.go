package configs

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/alecthomas/kong"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/steps"
	"github.com/nacre-server/nacre/server/content/diff"
)

// RequestCmd holds the commands for requests for approval.
type RequestCmd struct {
	Ls       RequestLsCmd      `cmd:"" help:"List open requests, newest first."`
	Show     RequestShowCmd    `cmd:"" help:"Print a request with its changes."`
	Approve  RequestApproveCmd `cmd:"" help:"Approve the request of another user."`
	Reject   RequestActCmd     `cmd:"" help:"Reject the request of another user."`
	Publish  RequestPublishCmd `cmd:"" help:"Publish an approved request."`
	Withdraw RequestActCmd     `cmd:"" help:"Withdraw your request."`
}

// RequestLsCmd lists requests.
type RequestLsCmd struct {
	Namespace string `short:"n" placeholder:"ID" help:"Namespace ID or name (default: all)."`
	All       bool   `help:"Include closed requests."`
	output.Flags
	client.ServerFlags
}

// Run implements the command.
func (c *RequestLsCmd) Run(env *command.Env, server *client.Client) error {
	query := url.Values{"open": {strconv.FormatBool(!c.All)}}
	if c.Namespace != "" && c.Namespace != "*" {
		id, err := server.FindNamespace(env.Context(), c.Namespace)
		if err != nil {
			return err
		}
		query.Set("namespace", id)
	}
	all, err := client.AllPages[apitypes.ApprovalBody](env.Context(), server, "/requests", query, "requests")
	if err == nil && len(all) == 0 {
		err = server.UnknownNamespace(query.Get("namespace"))
	}
	if err != nil {
		return client.AsNotFound(err)
	}
	return c.Print(env.Stdout, all, func() error {
		t := output.NewColumns(env.Stdout, "ID", "STATUS", "NAMESPACE", "FILES", "AUTHOR", "OPENED", "COMMENT")
		for _, r := range all {
			t.Row(r.ID, requestState(&r, shortStages), r.Namespace, len(r.Changes), r.Author, output.LocalTime(r.CreatedMs), r.Comment)
		}
		return t.Flush()
	})
}

// requestTarget selects a request.
type requestTarget struct {
	ID uint64 `arg:"" help:"Number of the request."`
	output.Flags
	client.ServerFlags
}

func (c *requestTarget) path() string { return "/requests/" + strconv.FormatUint(c.ID, 10) }

// RequestShowCmd prints a request.
type RequestShowCmd struct{ requestTarget }

// Run implements the command.
func (c *RequestShowCmd) Run(env *command.Env, server *client.Client) error {
	var r apitypes.ApprovalBody
	if err := server.Get(env.Context(), c.path(), url.Values{"contents": {"true"}}, &r); err != nil {
		return client.AsNotFound(err)
	}
	return c.Print(env.Stdout, r, func() error {
		printRequestState(env, &r)
		for _, ch := range r.Changes {
			if err := printRequestChange(env, ch); err != nil {
				return err
			}
		}
		return nil
	})
}

// printLine prints a line that contains the texts of other users.
func printLine(env *command.Env, format string, args ...any) {
	fmt.Fprintln(env.Stdout, output.Printable(fmt.Sprintf(format, args...)))
}

// stageTexts has the stages whose names don't complete "The request is".
var stageTexts = map[string]string{
	"canary":     "published as a canary",
	"rollingOut": "rolling out",
	"rolledBack": "rolled back",
	"replaced":   "replaced by later changes",
	"unknown":    "published, but its history has expired",
}

// shortStages has the stages whose names don't fit a list.
var shortStages = map[string]string{"rollingOut": "rolling out", "rolledBack": "rolled back", "unknown": "published"}

// requestState returns the status of a request or, while it counts as published, the stage of its change.
func requestState(r *apitypes.ApprovalBody, texts map[string]string) string {
	state := r.Status
	if r.Progress != nil && state == "published" {
		state = r.Progress.Stage
	}
	return cmp.Or(texts[state], state)
}

func printRequestState(env *command.Env, r *apitypes.ApprovalBody) {
	printLine(env, "Request %d by %s in %s is %s.", r.ID, r.Author, r.Namespace, requestState(r, stageTexts))
	if r.Comment != "" {
		printLine(env, "Comment: %s", r.Comment)
	}
	if r.Reason != "" {
		printLine(env, "Reason: %s", r.Reason)
	}
	if r.PublishMs != 0 {
		printLine(env, "Scheduled for %s.", time.UnixMilli(r.PublishMs).Format(output.ZonedTime))
	}
	if r.Updates > 0 && r.Status == "open" {
		printLine(env, "It was merged with newer versions. Approve this state with --updates %d.", r.Updates)
	}
	for _, d := range r.Disturbs {
		printLine(env, "Warning: %s", d.Text)
	}
	for _, text := range r.Sees {
		printLine(env, "%s", text)
	}
	if p := r.Progress; p != nil {
		if p.Reason != "" && p.Reason != r.Reason {
			printLine(env, "Rollout: %s", p.Reason)
		}
		for _, f := range p.Files {
			if f.Clients > 0 || !p.Incomplete {
				printLine(env, "%s/%s: fetched by %d of %d clients", f.Group, f.DataID, f.Have, f.Clients)
			}
		}
		if p.Incomplete {
			printLine(env, "%s", describeUncounted(p.Unreached))
		}
	}
	for _, comment := range r.Comments {
		printLine(env, "%s: %s", cmp.Or(comment.User, "Nacre"), comment.Text)
	}
}

func printRequestChange(env *command.Env, ch apitypes.RequestChange) error {
	name := ch.Group + "/" + ch.DataID
	if ch.Old == nil || ch.New == nil {
		return fmt.Errorf("the server sent no contents for %s", name)
	}
	fmt.Fprintln(env.Stdout)
	switch {
	case ch.Delete:
		printLine(env, "Delete %s", name)
	case ch.New.Rollout != nil:
		printLine(env, "Roll out %s in the steps %s", name, steps.Join(ch.New.Rollout.Steps, "%", ", "))
	case ch.GrayName != "":
		printLine(env, "Publish %s as the canary %s with the rule %s", name, ch.GrayName, ch.New.Rule)
	default:
		printLine(env, "Publish %s", name)
	}
	printOrigin(env, ch.Origin)
	attributes := slices.AppendSeq(slices.Collect(maps.Keys(ch.Old.Attributes)), maps.Keys(ch.New.Attributes))
	slices.Sort(attributes)
	for _, a := range slices.Compact(attributes) {
		if before, after := ch.Old.Attributes[a], ch.New.Attributes[a]; before != after && !ch.Delete {
			printLine(env, "%s: %q becomes %q", a, before, after)
		}
	}
	return writeDiff(env, env.Stdout, diff.Unified([]byte(ch.Old.Content), []byte(ch.New.Content), name, name))
}

// RequestActCmd takes the action that the command is named after.
type RequestActCmd struct {
	requestTarget
	Comment string `short:"m" placeholder:"TEXT" empty:"allowed" help:"Comment or reason."`
}

// Run implements the command.
func (c *RequestActCmd) Run(env *command.Env, server *client.Client, call *kong.Context) error {
	return c.act(env, server, url.Values{"action": {call.Selected().Name}})
}

func (c *RequestActCmd) act(env *command.Env, server *client.Client, query url.Values) error {
	r, err := c.send(env, server, query)
	if err != nil {
		return err
	}
	return c.print(env, r)
}

func (c *RequestActCmd) send(env *command.Env, server *client.Client, query url.Values) (*apitypes.ApprovalBody, error) {
	query.Set("text", c.Comment)
	var r apitypes.ApprovalBody
	if err := server.Call(env.Context(), http.MethodPost, c.path(), query, nil, &r); err != nil {
		return nil, client.AsNotFound(client.AsConflict(err))
	}
	if r.Status == "published" { // it may only have started a canary or rollout
		if err := server.ReadLatest(env.Context(), c.path(), url.Values{}, &r); err != nil {
			server.Warn("it is unknown which clients have the change: " + err.Error())
		}
	}
	return &r, nil
}

func (c *RequestActCmd) print(env *command.Env, r *apitypes.ApprovalBody) error {
	return c.Print(env.Stdout, r, func() error {
		printRequestState(env, r)
		return nil
	})
}

// RequestPublishCmd publishes a request.
type RequestPublishCmd struct {
	RequestActCmd
	Wait time.Duration `placeholder:"DURATION" help:"If it starts a rollout, wait up to this long; fail unless that completes."`
}

// Run implements the command.
func (c *RequestPublishCmd) Run(env *command.Env, server *client.Client) error {
	r, err := c.send(env, server, url.Values{"action": {"publish"}})
	if err != nil {
		return err
	}
	switch {
	case c.Wait <= 0:
	case r.Progress == nil:
		err = fmt.Errorf("the request is published, but its progress is unknown; see `%s`", server.Command("request", "show", fmt.Sprint(c.ID)))
	case r.Progress.Rollout != "":
		_, err = awaitRollout(env, server, r.Progress.Rollout, c.Wait, progressTo(env, &c.Flags))
		err = errors.Join(err, server.ReadLatest(env.Context(), c.path(), url.Values{}, r))
	}
	return errors.Join(c.print(env, r), err)
}

// RequestApproveCmd approves a request.
type RequestApproveCmd struct {
	RequestActCmd
	Updates uint64 `placeholder:"N" empty:"allowed" help:"State of an updated request that you reviewed, as nacre request show names it."`
}

// Run implements the command.
func (c *RequestApproveCmd) Run(env *command.Env, server *client.Client) error {
	return c.act(env, server, url.Values{"action": {"approve"}, "updates": {strconv.FormatUint(c.Updates, 10)}})
}

// requestText says that a request was opened for `subject`, or that it already had these changes. `existing` is then its status.
func requestText(id uint64, existing, subject string) string {
	switch existing {
	case "":
		return fmt.Sprintf("Opened request %d for %s. Another user must approve it.", id, subject)
	case "open":
		return fmt.Sprintf("Request %d already has these changes of %s. Another user must approve it.", id, subject)
	}
	return fmt.Sprintf("Request %d already has these changes of %s, and is %s.", id, subject, existing)
}

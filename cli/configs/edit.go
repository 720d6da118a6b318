package configs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"slices"
	"strings"
	"time"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/cli/internal/source"
	"github.com/nacre-server/nacre/server/base/bounded"
	"github.com/nacre-server/nacre/server/base/charset"
	"github.com/nacre-server/nacre/server/base/platform"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/content/diff"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/mask"
	"github.com/nacre-server/nacre/server/domain/config/importexport"
)

// EditCmd edits a configuration in the user's editor.
type EditCmd struct {
	Name string `arg:"" complete:"config" help:"Configuration: DATAID, GROUP/DATAID or NAMESPACE/GROUP/DATAID. It is created if it does not exist."`
	Yes  bool   `short:"y" help:"Publish without confirmation."`
	changeFlags
	client.ConfigFlags
}

// Help implements kong.HelpProvider.
func (*EditCmd) Help() string {
	return `Opens VISUAL, EDITOR or vi (Notepad on Windows). Then it validates the text, shows the changes and asks before it publishes them. A syntax error that was already published is only a warning. If someone else changed the configuration in the meantime, both changes are merged. Whenever your text is not published, it is kept in a file, whose name is printed.

To cancel, leave the text unchanged or empty.

Exit codes: 0 published or unchanged, 5 someone else changed the same keys or lines, 1 failed or not confirmed, 2 invalid usage.`
}

// editSession is the state of one run of nacre edit.
type editSession struct {
	*EditCmd
	env    *command.Env
	server *client.Client
	key    resource.ConfigKey
	// `before` is the configuration that the edit is based on, or nil for a new configuration.
	before *client.Config
	// path is the temporary file that the editor opens.
	path string
	// published means that the server has the text, even if the command fails afterwards.
	published bool
	// unmerged means that the file lacks a change that someone else made during the edit.
	unmerged bool
}

// Run implements the command.
func (c *EditCmd) Run(env *command.Env, server *client.Client) error {
	server.SendReason(c.Emergency)
	e := &editSession{EditCmd: c, env: env, server: server}
	var err error
	if e.key, err = c.Key(env.Context(), server, c.Name); err != nil {
		return err
	}
	if e.before, err = server.ConfigToWrite(env.Context(), e.key); err != nil {
		return err
	}
	if e.before == nil {
		if err := checkGroup(env, server, c.ConfigFlags, c.Name, e.key); err != nil {
			return err
		}
	}
	if e.before != nil && e.before.EncryptedDataKey != "" {
		return fmt.Errorf("%s is encrypted by its clients and cannot be edited as text", e.key)
	}
	// The extension lets editors recognize the type. File names have at most 255 bytes, and no colons on Windows.
	name := strings.ReplaceAll(e.key.DataID, ":", "-")
	f, err := os.CreateTemp(env.TempDir(), "nacre-*-"+name[max(0, len(name)-100):])
	if err != nil {
		return err
	}
	e.path = f.Name()
	_, err = f.Write(mask.Default().Tag(e.editOf([]byte(e.base()))))
	if err = errors.Join(err, f.Close()); err != nil {
		return errors.Join(err, os.Remove(e.path))
	}
	kept, err := e.run()
	if !kept {
		return errors.Join(err, os.Remove(e.path))
	}
	return fmt.Errorf("%w\nYour text is in %s. %s", err, e.path, e.advice())
}

// advice says how to publish the kept file. The advised command fails if the configuration changes again.
func (e *editSession) advice() string {
	put := []string{"put", e.key.String(), e.path}
	if e.before == nil {
		put = append(put, "--create")
	} else {
		put = append(put, fmt.Sprint("--if-revision=", e.before.Revision))
	}
	if e.Comment != "" {
		put = append(put, "--comment="+e.Comment)
	}
	purpose := "To publish it: "
	if e.requiresApproval() {
		purpose = "To request an approval: "
		put = append(put, "--request")
	}
	warning := ""
	switch {
	case e.unmerged && e.before == nil:
		warning = "Someone else deleted the configuration, and publishing creates it again.\n"
	case e.unmerged:
		warning = fmt.Sprintf("Publishing it as it is would overwrite the other change.\nFirst compare with `%s`, and copy that change into your file.\n",
			e.server.Command("diff", e.key.String(), e.path))
	}
	return warning + purpose + e.server.Command(put...)
}

// approvalLookupTimeout limits how long a failed edit waits for the server before it prints its advice.
const approvalLookupTimeout = 3 * time.Second

// requiresApproval reports whether the namespace requires an approval. It is false if the server doesn't answer.
func (e *editSession) requiresApproval() bool {
	ctx, cancel := context.WithTimeout(e.env.Context(), cmp.Or(e.env.HintTimeout, approvalLookupTimeout))
	defer cancel()
	var policies struct{ Namespaces []string }
	err := e.server.Get(ctx, "/approvals", nil, &policies)
	return err == nil && slices.Contains(policies.Namespaces, e.key.Namespace)
}

// base returns the content that the text is based on.
func (e *editSession) base() string {
	if e.before == nil {
		return ""
	}
	return e.before.Content
}

// editOf returns a text as an edit of the content that it is based on.
func (e *editSession) editOf(text []byte) mask.Edit {
	before := cmp.Or(e.before, &client.Config{})
	now := mask.VersionOf(e.key, "", before.Revision, before.Type, []byte(before.Content))
	return mask.Edit{Version: mask.VersionOf(e.key, "", 0, before.Type, text), Now: now, Past: mask.OnlyFrom(now)}
}

// run opens the editor until the text is published or the user gives up. `kept` is true if the file contains
// unpublished text and must be kept. In that case, err is not nil.
func (e *editSession) run() (kept bool, err error) {
	for {
		failed := e.openEditor()
		text, err := e.text()
		switch {
		case err != nil:
			return true, err
		case failed != nil:
			return text != "" && text != e.base(), fmt.Errorf("%w; nothing was published", failed)
		case text == e.base() || importexport.IsBlank([]byte(text)):
			fmt.Fprintln(e.env.Stderr, "Nothing was changed.")
			return false, nil
		}
		if again, err := e.finish(text); !again {
			return err != nil && !e.published, err
		}
	}
}

// text returns the edited text, without the tags of its placeholders, and without the byte order mark that some editors add. An
// unchanged or undecodable file isn't decoded.
func (e *editSession) text() (string, error) {
	file, err := source.ReadFile(e.env, e.server, e.path, e.encoding())
	if errors.Is(err, bounded.ErrTooLarge) {
		return "", e.server.TooLarge(e.env.Context(), "the text")
	}
	if err != nil {
		return "", err
	}
	file = mask.Default().Untag(e.editOf(file))
	text := e.withoutAddedNewline(string(file))
	if decoded, err := importexport.DecodeFile(file, e.encoding()); err == nil && text != e.base() {
		text = e.withoutAddedNewline(string(decoded))
	}
	return text, nil
}

// withoutAddedNewline removes the trailing newline that editors such as vi add, if the original content had none.
func (e *editSession) withoutAddedNewline(text string) string {
	if base := e.base(); base != "" && !strings.HasSuffix(base, "\n") {
		return strings.TrimSuffix(text, "\n")
	}
	return text
}

// encoding returns the encoding of the edited file. It accepts NUL bytes only if the original content had some.
func (e *editSession) encoding() charset.Encoding {
	if strings.Contains(e.base(), "\x00") {
		return charset.UTF8
	}
	return charset.Default
}

// finish validates and publishes the text. `again` is true if the user wants to continue editing.
func (e *editSession) finish(text string) (again bool, err error) {
	for {
		p := &publication{key: e.key, content: text, before: e.before, keepFaults: true, changeFlags: e.changeFlags}
		if e.before == nil {
			p.attributes.Type = new(format.ByExtension(e.key.DataID)) // the syntax is checked here, before the server could choose the type
			p.create = true
		} else {
			p.ifRevision, p.isEdit = e.before.Revision, true
		}
		if err := e.check(p); err != nil {
			return e.editAgain(err)
		}
		if again, err := e.confirm(text); again || err != nil {
			return again, err
		}
		done, err := p.publish(e.env, e.server)
		if err == nil || command.ExitCode(err) != command.ExitConflict {
			if err == nil {
				e.published = true
				err = cmp.Or(done.writeText(e.env.Stdout), done.syncError())
			}
			return false, err
		}
		if text, again, err = e.merge(text, err); again || err != nil {
			return again, err
		}
	}
}

// check returns an error if the text can't be published.
func (e *editSession) check(p *publication) error {
	if err := p.checkSize(e.env, e.server, "the text"); err != nil {
		return err
	}
	if _, err := e.encoding().Decode([]byte(p.content)); err != nil {
		return fmt.Errorf("%w; save the file as UTF-8", err)
	}
	if importexport.IsBlank([]byte(p.content)) {
		return errors.New(importexport.BlankText)
	}
	if mark := "\n" + diff.MarkMine + "\n"; strings.Count("\n"+p.content, mark) > strings.Count("\n"+e.base(), mark) {
		return fmt.Errorf("the text has a conflict: choose one of the versions below %s, and remove the markers", diff.MarkMine)
	}
	return p.validate(e.env.Stderr)
}

// wasPublished reports whether a syntax error of the new content was not caused by the edit: the published content is
// invalid too, and has the same line, or has the same error on a line that was edited. A check stops at the first
// error, so comparing the lists of errors would block the repair of the first of two.
func (p *publication) wasPublished(problem format.Problem) bool {
	if p.before == nil {
		return false
	}
	before, after := splitLines(p.before.Content), splitLines(p.content)
	lineOf := func(lines []string, number int) string { return lines[min(max(number, 1), len(lines))-1] }
	return slices.ContainsFunc(format.Check(p.contentType(), []byte(p.before.Content)), func(old format.Problem) bool {
		return old.Severity == format.Error && (slices.Contains(before, lineOf(after, problem.Line)) ||
			old.Code == problem.Code && !slices.Contains(after, lineOf(before, old.Line)))
	})
}

// splitLines splits a text at LF, CR and CRLF, as format.Problem counts lines.
func splitLines(text string) []string {
	return strings.Split(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text), "\n")
}

// confirm shows the changes and asks whether to publish them.
func (e *editSession) confirm(text string) (again bool, err error) {
	if e.Yes || !e.env.IsInteractive() {
		return false, nil
	}
	changes := diff.Unified([]byte(e.base()), []byte(text), e.key.String(), "your text")
	if err := writeDiff(e.env, e.env.Stderr, changes); err != nil {
		return false, err
	}
	resp, err := e.env.Prompt(fmt.Sprintf("\nPublish %s? [y]es, [n]o, [e]dit again: ", e.key))
	switch resp = strings.ToLower(resp); {
	case err == nil && (resp == "y" || resp == "yes"):
		return false, nil
	case err == nil && strings.HasPrefix(resp, "e"):
		return true, nil
	}
	return false, cmp.Or(err, errors.New("nothing was published"))
}

// merge merges the text with the version that another user published in the meantime. That version becomes the new
// base. `again` is true if there are conflicts and the user wants to resolve them in the editor.
func (e *editSession) merge(text string, conflict error) (merged string, again bool, err error) {
	theirs, err := e.server.Config(e.env.Context(), e.key)
	if err != nil {
		return text, false, errors.Join(conflict, err)
	}
	base := e.base()
	e.before = theirs
	e.unmerged = theirs == nil
	if theirs == nil {
		if !e.env.IsInteractive() {
			return text, false, conflict
		}
		fmt.Fprintf(e.env.Stderr, "%s was deleted in the meantime. Publishing creates it again.\n", e.key)
		return text, false, nil
	}
	t := format.TypeOf(theirs.Type, e.key.DataID, []byte(theirs.Content))
	result := diff.MergeKeys(t, []byte(base), []byte(text), []byte(theirs.Content), false)
	if len(result.Conflicts) == 0 {
		fmt.Fprintf(e.env.Stderr, "%s was changed in the meantime. Your changes were merged with the new version.\n", e.key)
		// Save the merged text, because the user may continue to edit the file or keep it.
		return string(result.Text), false, os.WriteFile(e.path, result.Text, 0o600)
	}
	conflict = command.Changed(fmt.Errorf("someone else changed the same lines of %s; nothing was published", e.key))
	if again, err = e.editAgain(conflict); again {
		err = os.WriteFile(e.path, result.Text, 0o600) // the text includes conflict markers
	}
	e.unmerged = !again
	return text, again, err
}

// editAgain reports a problem and asks whether to open the editor again. If not, it returns the error that ends the
// command.
func (e *editSession) editAgain(problem error) (again bool, err error) {
	if !e.env.IsInteractive() {
		return false, problem
	}
	fmt.Fprintln(e.env.Stderr, problem)
	resp, err := e.env.Prompt("\nEdit again? [Y/n] ")
	if err == nil && !strings.HasPrefix(strings.ToLower(resp), "n") {
		return true, nil
	}
	return false, command.Exit(command.ExitCode(problem), errors.New("nothing was published"))
}

// openEditor runs the editor and waits until it ends.
func (e *editSession) openEditor() error {
	editor := cmp.Or(e.env.Getenv("VISUAL"), e.env.Getenv("EDITOR"), platform.DefaultEditor)
	cmd := platform.Editor(editor, e.path)
	cmd.Stdin, cmd.Stdout, cmd.Stderr, cmd.Env = e.env.Stdin, e.env.ChildStdout(), output.Unguarded(e.env.Stderr), e.env.Environ
	interrupts := make(chan os.Signal, 1)
	signal.Notify(interrupts, os.Interrupt)
	err := cmd.Run()
	signal.Stop(interrupts) // waits for a signal that has arrived, but isn't in the channel yet
	select {
	case <-interrupts:
		// Ctrl+C in the editor also reaches this process and cancels its context. Continue with a new context.
		e.env.IgnoreInterrupt()
	default:
	}
	var exit *exec.ExitError
	if errors.As(err, &exit) && exit.ExitCode() == 127 {
		return fmt.Errorf("editor %q not found; set EDITOR", editor)
	}
	if err != nil {
		return fmt.Errorf("editor %q failed: %w", editor, err)
	}
	return nil
}

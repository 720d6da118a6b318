package main

import (
	"errors"
	"fmt"
	"html"
	"net/http"
	"net/url"
	"os/exec"
	"regexp"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/e2e/bench/aged"
)

// row is one thing that a user or a program does.
type row struct {
	name string
	do   func() error
	// prepare runs before each call of `do`, and isn't measured. It may be nil.
	prepare     func() error
	repetitions int
	// writes means that the server may go on working after the response.
	writes bool
	// starts means that the row starts the server.
	starts bool
	// isSetup means that the row is only there for the sake of later ones, and isn't reported.
	isSetup bool
}

const (
	pagePrefix  = "Page: "
	repetitions = 2
	formType    = "application/x-www-form-urlencoded"
)

// part is a list of rows that can only run after its rows with isSetup.
type part []row

// selected returns the rows whose names match, with the setup that they need.
func (p part) selected(only *regexp.Regexp) part {
	isSelected := func(r row) bool { return !r.isSetup && only.MatchString(r.name) }
	if !slices.ContainsFunc(p, isSelected) {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(p), func(r row) bool { return !r.isSetup && !isSelected(r) })
}

func setup(name string, do func() error) row {
	return row{name: name, do: do, writes: true, isSetup: true}
}

// after returns the row with a step before each call.
func (r row) after(prepare func() error) row {
	r.prepare = prepare
	return r
}

// once returns the row as a write that can't be repeated.
func (r row) once() row {
	r.repetitions, r.writes = 0, true
	return r
}

// expect returns the error of a request, or one if its response lacks a text. The login page never has the text.
func expect(want, body string, err error) error {
	switch {
	case err != nil:
		return err
	case strings.Contains(body, `action="/console/login`):
		return errors.New("the response is the login page")
	case !strings.Contains(body, want):
		return fmt.Errorf("the response lacks %q: %.300s", want, body)
	}
	return nil
}

// get returns a row that reads an address, whose response must contain `want`.
func get(b *aged.Browser, name, address, want string) row {
	return row{name: name, repetitions: repetitions, do: func() error {
		body, err := b.Get(address)
		return expect(want, body, err)
	}}
}

func (s *site) page(name, address, want string) row {
	return get(s.admin, pagePrefix+name, "/console"+address, want)
}

func (s *site) guestPage(name, address, want string) row {
	return get(s.guest, pagePrefix+name+", few permissions", "/console"+address, want)
}

func (s *site) api(name, address, want string) row {
	return get(s.admin, "API: "+name, "/nacre/v1"+address, want)
}

func (s *site) nacos(name, address, want string) row {
	return get(s.admin, "Nacos: "+name, "/nacos/v1"+address, want)
}

// versionPage is like `page` for an address that ends with the number of the newest version of a file in the first stage.
func (s *site) versionPage(name string, f file, address string) row {
	var history struct{ Rows []struct{ NID int64 } }
	r := s.page(name, "", "").after(func() error {
		return s.call(http.MethodGet, "/history?namespace="+development+"&dataId="+f.name, nil, &history)
	})
	r.do = func() error {
		if len(history.Rows) == 0 {
			return errors.New("the file has no history")
		}
		return s.page(name, fmt.Sprint(address, history.Rows[0].NID), "").do()
	}
	return r
}

var hiddenField = regexp.MustCompile(`<input type="hidden" name="([^"]+)" value="([^"]*)"`)

// editorPage returns a row that posts the editor's form with a new version of a file in the first stage.
func (s *site) editorPage(name string, f file, address, want string) row {
	var form url.Values
	r := s.page(name, "", "").after(func() error {
		editor, err := s.admin.Get("/console/config/edit?" + keyQuery(development, f))
		form = url.Values{"content": {f.content(development, s.nextVersion())}, "type": {f.format()}}
		for _, field := range hiddenField.FindAllStringSubmatch(editor, -1) {
			form.Set(field[1], html.UnescapeString(field[2]))
		}
		return err
	})
	r.do = func() error {
		body, err := s.admin.Send(http.MethodPost, "/console"+address, formType, form.Encode())
		return expect(want, body, err)
	}
	return r
}

func (s *site) nextVersion() int {
	s.lastVersion++
	return s.lastVersion
}

// command returns a row that runs the binary with the arguments in `line`, and expects an exit code.
func (s *site) command(name, line string, wantCode int) row {
	return row{name: "Command: " + name, repetitions: repetitions, do: func() error {
		cmd := exec.CommandContext(s.ctx, s.config.Binary, strings.Fields(line)...)
		cmd.Dir = s.dir
		cmd.Env = []string{"HOME=" + s.dir, "NACRE_SERVER=" + s.server.URL, "NACRE_TOKEN=" + s.apiToken}
		output, err := cmd.CombinedOutput()
		if cmd.ProcessState == nil {
			return err
		}
		if code := cmd.ProcessState.ExitCode(); code != wantCode {
			return fmt.Errorf("exit code %d, want %d: %s", code, wantCode, output[max(len(output)-500, 0):])
		}
		return nil
	}}
}

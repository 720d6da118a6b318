package scenario

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"os/exec"
	"regexp"
	"time"

	"github.com/nacre-server/nacre/e2e/bench/apps"
	"github.com/nacre-server/nacre/e2e/bench/peer"
	"github.com/nacre-server/nacre/e2e/bench/report"
)

// clickPause is the time between two pages that the operator opens.
const clickPause = 500 * time.Millisecond

// operatorVariable names an environment variable. If it is set, this program runs no benchmark, but simulates an operator
// who browses the console. The value is an `operator` as JSON, with the console's URL and the session cookies.
const operatorVariable = "BENCH_OPERATOR"

var (
	operatorPages = []string{"/", "/console/services", "/console/configs"}
	entryField    = regexp.MustCompile(`name="entry" value="([^"]+)"`)
)

// operator is a user of Nacre's console. It is nil for r-nacos, which is spared this work.
type operator struct {
	URL      *url.URL
	Cookies  []*http.Cookie
	CertFile string
	Timeout  time.Duration
}

// visit is the result of opening a page.
type visit struct {
	Took  time.Duration
	Error string
}

// newOperator logs in to the console of a node.
func (s *site) newOperator(node int) (*operator, error) {
	if s.target.Name == peer.Nacos || s.target.Name == peer.RNacos {
		return nil, nil
	}
	address, err := url.Parse(s.fleet.Nodes[node].URL)
	if err != nil {
		return nil, err
	}
	client := s.newHTTPClient()
	defer client.CloseIdleConnections()
	client.Jar, _ = cookiejar.New(nil) // cookiejar.New never returns an error
	login := address.String() + "/console/login"
	page, err := fetchPage(s.ctx, client, login, nil)
	if err != nil {
		return nil, err
	}
	entry := entryField.FindSubmatch(page)
	if entry == nil {
		return nil, errors.New("the console has no login form")
	}
	form := url.Values{"entry": {string(entry[1])}, "username": {peer.Admin}, "password": {peer.Password}}
	_, err = fetchPage(s.ctx, client, login, form)
	return &operator{URL: address, Cookies: client.Jar.Cookies(address), CertFile: s.server.CertFile, Timeout: s.opts.Timeout}, err
}

// browse keeps opening console pages until `stop` is called. `stop` adds the slowest response time and all errors to
// `res`. A child process opens the pages, because the simulated applications keep this process so busy that they would
// add seconds to the measured times.
func (o *operator) browse(ctx context.Context, res *report.Result) (stop func()) {
	if o == nil {
		return func() {}
	}
	finish, err := o.startBrowser(ctx)
	if err != nil {
		return func() { res.Fail(fmt.Errorf("start browser: %w", err)) }
	}
	return func() {
		visits, err := finish()
		if err != nil {
			res.Fail(fmt.Errorf("browser: %w", err))
		}
		var slowest time.Duration
		for _, v := range visits {
			slowest = max(slowest, v.Took)
			if v.Error != "" {
				res.Fail(fmt.Errorf("console: %s", v.Error))
			}
		}
		res.Add("console_pages", float64(len(visits)), report.Neutral)
		res.Add("console_max_ms", slowest.Seconds()*1000, report.Lower)
	}
}

func (o *operator) startBrowser(ctx context.Context) (finish func() ([]visit, error), _ error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	text, err := json.Marshal(o)
	if err != nil {
		return nil, err
	}
	var output bytes.Buffer
	cmd := exec.CommandContext(ctx, self)
	cmd.Env = append(os.Environ(), operatorVariable+"="+string(text))
	cmd.Stdout, cmd.Stderr = &output, os.Stderr
	input, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	return func() (visits []visit, err error) {
		_ = input.Close()
		if err = cmd.Wait(); err == nil {
			err = json.Unmarshal(output.Bytes(), &visits)
		}
		return visits, err
	}, cmd.Start()
}

// RunIfBrowser returns at once, unless a scenario has started this process to simulate an operator's browser. In that
// case, it opens console pages until standard input ends, prints the results and exits. A program that runs such
// scenarios must call RunIfBrowser first, because they start a copy of the program as the browser.
func RunIfBrowser() {
	text := os.Getenv(operatorVariable)
	if text == "" {
		return
	}
	if err := runBrowser(text); err != nil {
		fmt.Fprintln(os.Stderr, "browser:", err)
		os.Exit(1)
	}
	os.Exit(0)
}

func runBrowser(text string) error {
	var o operator
	if err := json.Unmarshal([]byte(text), &o); err != nil {
		return err
	}
	client, err := o.newClient()
	if err != nil {
		return err
	}
	browsing, stop := context.WithCancel(context.Background())
	go func() {
		defer stop()
		_, _ = io.Copy(io.Discard, os.Stdin)
	}()
	var visits []visit
	for more := true; more; more = apps.Sleep(browsing, clickPause) {
		began := time.Now()
		_, err := fetchPage(context.Background(), client, o.URL.String()+operatorPages[len(visits)%len(operatorPages)], nil)
		v := visit{Took: time.Since(began)}
		if err != nil {
			v.Error = err.Error()
		}
		visits = append(visits, v)
	}
	return json.NewEncoder(os.Stdout).Encode(visits)
}

// newClient returns an HTTP client with the operator's session cookies. The client follows no redirects, so that a
// redirect to the login page doesn't count as a loaded page.
func (o *operator) newClient() (*http.Client, error) {
	roots := x509.NewCertPool()
	if o.CertFile != "" {
		certificate, err := os.ReadFile(o.CertFile)
		if err != nil {
			return nil, err
		}
		roots.AppendCertsFromPEM(certificate)
	}
	jar, _ := cookiejar.New(nil) // cookiejar.New never returns an error
	jar.SetCookies(o.URL, o.Cookies)
	return &http.Client{
		Jar: jar, Timeout: o.Timeout, Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}, nil
}

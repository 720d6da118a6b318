// Package ldap checks passwords in an LDAP directory, such as OpenLDAP or Active Directory, and reads the groups of
// its users.
//
// It searches for the user with a service account or anonymously, and then binds as the user it found.
package ldap

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	goldap "github.com/go-ldap/ldap/v3"

	"github.com/nacre-server/nacre/server/base/charset"
	"github.com/nacre-server/nacre/server/base/clock"
)

// Config configures the directory and the mapping of its users.
type Config struct {
	// URLs are the servers of the directory, as ldap://host:port or ldaps://host:port. They are tried in order.
	URLs []string
	// StartTLS encrypts connections to ldap:// servers. CAFile is a PEM file with the CA certificates of the
	// servers, "" for the system's CAs.
	StartTLS bool
	CAFile   string
	// BindDN and BindPassword are the service account that searches, "" for anonymous searches.
	BindDN, BindPassword string
	// BaseDN is the search base for users. UserFilter finds a user; {name} stands for the user name.
	BaseDN, UserFilter string
	// GroupBaseDN is the search base for groups, "" for BaseDN. Groups outside it are ignored. GroupFilter finds
	// the groups of a member; {dn} and {name} stand for the member's DN and name.
	GroupBaseDN, GroupFilter string
	// Roles maps groups to roles, as group=role. Groups are only read if Roles is not empty.
	Roles []string
	// Timeout limits a login, including all connections that it needs.
	Timeout time.Duration
}

// Account is a user of the directory.
type Account struct {
	// Name is the first of Names.
	Name, DN string
	// ID is the identifier that the directory gave to the entry, and gives to no other. It is "" if it can't be read.
	ID string
	// Names are the login names that identify only this user, spelled as in the directory. Their order doesn't
	// depend on the name that was typed.
	Names []string
	// Disabled is the reason why the account can't log in, "" if it can.
	Disabled string
	// Groups are the names of the user's groups, including nested groups. Roles are the roles of these groups.
	Groups, Roles []string
	// GroupsMissing is the reason why the groups couldn't be read, "" if they could. Roles are unknown then.
	GroupsMissing string
	// UnknownRoles are the roles that the user may have besides Roles, because the directory showed only a part of
	// the memberships. WhyUnknown is the reason.
	UnknownRoles []string
	WhyUnknown   string
}

var (
	// ErrDenied means that the user doesn't exist or the password is wrong.
	ErrDenied = errors.New("unknown user or wrong password")
	// ErrNotFound means that the directory has no such user.
	ErrNotFound = errors.New("user not found in the directory")
)

const (
	// maxConnections is the maximum number of concurrent logins. Further logins wait.
	maxConnections = 32
	// retryAfter is how long logins fail immediately, without a connection attempt, after all servers were
	// unreachable.
	retryAfter = 2 * time.Second
	// problemAge is how long a problem is reported if the directory isn't used again.
	problemAge = 10 * time.Minute
)

// Directory is an LDAP directory. It is safe for concurrent use.
type Directory struct {
	cfg        Config
	clock      clock.Clock
	attributes []string // attributes of users to read
	slots      chan struct{}

	mu    sync.Mutex
	first int // index of the server to try first
	// problem is the last error that prevented a login, or nil if the directory has worked since. problemAt is when
	// it occurred.
	problem   error
	problemAt time.Time
	// `unreachable` is the same as `problem` if no server could be reached, otherwise nil.
	unreachable error
}

// New returns a Directory. It doesn't contact the directory, which may be unavailable when the server starts.
func New(cfg Config, c clock.Clock) *Directory {
	d := &Directory{cfg: cfg, clock: c, slots: make(chan struct{}, maxConnections), attributes: []string{memberOf, objectSID, primaryGroupID}}
	if d.cfg.GroupBaseDN == "" {
		d.cfg.GroupBaseDN = cfg.BaseDN
	}
	d.attributes = append(d.attributes, nameAttributes(cfg.UserFilter)...)
	d.attributes = slices.Concat(d.attributes, stateAttributes, idAttributes)
	return d
}

// idAttributes identify an entry in Active Directory, in 389 Directory Server and FreeIPA, and by RFC 4530.
var idAttributes = []string{"objectGUID", "nsUniqueId", "entryUUID"}

var nameAttribute = regexp.MustCompile(`\(([A-Za-z][\w-]*)=\{name\}\)`)

// nameAttributes returns the attributes that a filter compares with the user name.
func nameAttributes(filter string) (names []string) {
	for _, m := range nameAttribute.FindAllStringSubmatch(filter, -1) {
		names = append(names, m[1])
	}
	return names
}

// CheckFilter returns an error if a search filter is invalid.
func CheckFilter(filter string) error {
	_, err := goldap.CompileFilter(expand(filter, "dn", "name"))
	return err
}

// CheckDN returns an error if a distinguished name is invalid.
func CheckDN(dn string) error {
	_, err := goldap.ParseDN(dn)
	return err
}

// CheckCAFile returns an error if a file has no certificates.
func CheckCAFile(path string) error {
	_, err := readCertificates(path)
	return err
}

func readCertificates(path string) (*x509.CertPool, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(charset.Default.Convert(text)) {
		return nil, fmt.Errorf("%s contains no PEM certificate", path)
	}
	return pool, nil
}

// Problem returns the error of the last attempt to use the directory. It returns nil if that attempt succeeded or
// is older than problemAge.
func (d *Directory) Problem() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if clock.Mono().Sub(d.problemAt) > problemAge {
		return nil
	}
	return d.problem
}

// noteProblem stores err for Problem and returns it.
func (d *Directory) noteProblem(err error) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.problem, d.problemAt = err, clock.Mono()
	return err
}

// Authenticate returns the account with this name and password. It returns ErrDenied if there is none. All other errors
// mean that the directory can't be used at the moment.
func (d *Directory) Authenticate(ctx context.Context, name, password string) (a Account, err error) {
	// Servers accept an empty password for any user, as an anonymous login.
	if strings.TrimSpace(name) == "" || password == "" {
		return a, ErrDenied
	}
	ctx, cancel := context.WithTimeout(ctx, d.cfg.Timeout)
	defer cancel()
	select {
	case d.slots <- struct{}{}:
		defer func() { <-d.slots }()
	case <-ctx.Done():
		return a, errors.New("too many concurrent logins")
	}
	c, err := d.connect(ctx)
	if err != nil {
		return a, err
	}
	defer c.Close()
	e, err := c.find(name)
	if errors.Is(err, ErrNotFound) {
		return a, ErrDenied
	}
	if err != nil {
		return a, d.noteProblem(err)
	}
	if a, err = c.account(name, e); err != nil { // before binding as the user, who may not be allowed to search
		return a, d.noteProblem(err)
	}
	if err := c.Bind(e.DN, password); err != nil {
		if isDenial(err) {
			return a, fmt.Errorf("%w: %w", ErrDenied, err)
		}
		return a, d.noteProblem(c.explain(err))
	}
	if a.Disabled != "" {
		return a, fmt.Errorf("%w: %s", ErrDenied, a.Disabled)
	}
	if len(d.cfg.Roles) > 0 {
		if err := c.bindService(); err != nil { // users may not be allowed to read groups
			a.GroupsMissing = err.Error()
		} else {
			c.addGroups(&a, e)
		}
	}
	return a, nil
}

// isDenial reports whether a server rejected the user's password or account, as opposed to having a problem itself.
func isDenial(err error) bool {
	return goldap.IsErrorAnyOf(err, goldap.LDAPResultInvalidCredentials, goldap.LDAPResultInsufficientAccessRights, goldap.LDAPResultUnwillingToPerform,
		goldap.LDAPResultConstraintViolation, goldap.LDAPResultInappropriateAuthentication, goldap.LDAPResultNoSuchObject)
}

// Each looks up accounts by name over a single connection and calls visit for each name. `found` is false if the
// directory has no such user. If the directory can't be used, Each stops and returns an error.
func (d *Directory) Each(ctx context.Context, names []string, visit func(name string, a Account, found bool)) error {
	connecting, cancel := context.WithTimeout(ctx, d.cfg.Timeout)
	defer cancel()
	c, err := d.connect(connecting)
	if err != nil {
		return err
	}
	defer c.Close()
	c.extend()
	hidden, err := c.hiddenGroups()
	if err != nil {
		return err
	}
	for _, name := range names {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		c.extend()
		e, err := c.find(name)
		switch {
		case errors.Is(err, ErrNotFound):
			visit(name, Account{}, false)
		case err != nil:
			return err
		default:
			a, err := c.account(name, e)
			if err != nil {
				return err
			}
			if len(d.cfg.Roles) > 0 && a.Disabled == "" {
				c.addGroups(&a, e)
				if len(hidden) > 0 {
					d.markUnknown(&a, hidden, hiddenText(hidden))
				}
			}
			visit(name, a, true)
		}
	}
	return nil
}

// account returns the account for e, the entry found by searching for `name`.
func (c *conn) account(name string, e *goldap.Entry) (Account, error) {
	a := Account{DN: e.DN, Disabled: disabled(e, c.d.clock.Now())}
	for _, attribute := range idAttributes {
		a.ID = cmp.Or(a.ID, string(e.GetEqualFoldRawAttributeValue(attribute)))
	}
	for _, v := range c.d.namesOf(e) {
		if !strings.EqualFold(v, name) { // an alias must be unique, or this user could get another user's account
			found, err := c.search(c.d.cfg.BaseDN, expand(c.d.cfg.UserFilter, "", v), 2, []string{"1.1"}) // 1.1: no attributes
			if err != nil {
				return a, fmt.Errorf("search for users: %w", err)
			}
			if len(found) != 1 || found[0].DN != e.DN {
				continue
			}
		}
		a.Names = append(a.Names, v)
	}
	if len(a.Names) == 0 { // the attributes with the names can't be read
		a.Names = []string{name}
	}
	a.Name = a.Names[0]
	return a, nil
}

// namesOf returns the user names of an entry, in the order of the attributes in the user filter. It returns none if these
// attributes can't be read.
func (d *Directory) namesOf(e *goldap.Entry) (names []string) {
	for _, attribute := range nameAttributes(d.cfg.UserFilter) {
		for _, v := range slices.Sorted(slices.Values(e.GetEqualFoldAttributeValues(attribute))) {
			if !containsName(names, v) {
				names = append(names, v)
			}
		}
	}
	return names
}

func containsName(names []string, name string) bool {
	return slices.ContainsFunc(names, func(n string) bool { return strings.EqualFold(n, name) })
}

// conn is a connection to a server of the directory.
type conn struct {
	*goldap.Conn
	d   *Directory
	url string
	raw net.Conn
	// deadline is when requests time out, as clock.Mono.
	deadline time.Time
}

// connect connects to the first server that responds, and logs in with the service account.
func (d *Directory) connect(ctx context.Context) (*conn, error) {
	d.mu.Lock()
	first, unreachable, age := d.first, d.unreachable, clock.Mono().Sub(d.problemAt)
	d.mu.Unlock()
	if unreachable != nil && age < retryAfter {
		return nil, unreachable
	}
	var errs []error
	for i := range d.cfg.URLs {
		at := (first + i) % len(d.cfg.URLs)
		c, err := d.open(ctx, d.cfg.URLs[at], len(d.cfg.URLs)-i)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		d.mu.Lock()
		d.first, d.problem, d.unreachable = at, nil, nil
		d.mu.Unlock()
		return c, nil
	}
	err := errors.Join(errs...)
	d.mu.Lock()
	defer d.mu.Unlock()
	d.problem, d.unreachable, d.problemAt = err, err, clock.Mono()
	return nil, err
}

// open connects to a server and logs in with the service account. `remaining` is the number of servers left to try,
// including this one.
func (d *Directory) open(ctx context.Context, server string, remaining int) (*conn, error) {
	c, err := d.dial(ctx, server, remaining)
	if err != nil {
		return nil, err
	}
	if err := c.greet(ctx); err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

// greet logs in with the service account, and then extends the deadline to that of ctx. A frozen server still accepts
// connections, so only a response shows that it works.
func (c *conn) greet(ctx context.Context) error {
	err := c.bindService()
	if c.d.cfg.BindDN == "" && len(c.d.cfg.URLs) > 1 {
		if failed := c.UnauthenticatedBind(""); !isResponse(failed) { // a refusal is a response, too
			err = fmt.Errorf("connect to %s: %w", c.url, c.explain(failed))
		}
	}
	end, _ := ctx.Deadline()
	c.setDeadline(end)
	return err
}

// isResponse reports whether the result of a request came from the server, as opposed to a failed connection.
func isResponse(err error) bool {
	result, ok := errors.AsType[*goldap.Error](err)
	return err == nil || ok && (result.ResultCode < goldap.ErrorNetwork || result.ResultCode > goldap.ErrorEmptyPassword)
}

// dial opens an encrypted connection, or an unencrypted one if that is configured. Its deadline is the server's share
// of the time, which leaves time for the remaining servers.
func (d *Directory) dial(ctx context.Context, server string, remaining int) (*conn, error) {
	u, err := url.Parse(server)
	if err != nil {
		return nil, err
	}
	port, secure := u.Port(), u.Scheme == "ldaps"
	if port == "" {
		port = map[bool]string{true: "636", false: "389"}[secure]
	}
	end, _ := ctx.Deadline() // all callers set one
	trying, cancel := context.WithTimeout(ctx, end.Sub(clock.Mono())/time.Duration(remaining))
	defer cancel()
	raw, err := new(net.Dialer).DialContext(trying, "tcp", net.JoinHostPort(u.Hostname(), port))
	if err != nil {
		return nil, fmt.Errorf("connect to %s: %w", server, err)
	}
	c := &conn{d: d, url: server, raw: raw}
	give := func(err error) (*conn, error) {
		raw.Close()
		return nil, err
	}
	until, _ := trying.Deadline()
	c.setDeadline(until)
	var options *tls.Config
	if secure || d.cfg.StartTLS {
		if options, err = d.tlsOptions(u.Hostname()); err != nil {
			return give(err)
		}
	}
	if secure {
		encrypted := tls.Client(raw, options)
		if err := encrypted.HandshakeContext(trying); err != nil {
			return give(fmt.Errorf("connect to %s with TLS: %w", server, err))
		}
		c.Conn = goldap.NewConn(encrypted, true)
	} else {
		c.Conn = goldap.NewConn(raw, false)
	}
	c.Start()
	if !secure && d.cfg.StartTLS {
		if err := c.StartTLS(options); err != nil {
			c.Close()
			return nil, fmt.Errorf("start TLS with %s: %w", server, c.explain(err))
		}
	}
	return c, nil
}

// tlsOptions reads the certificates each time, so that a renewed file needs no restart.
func (d *Directory) tlsOptions(host string) (*tls.Config, error) {
	options := &tls.Config{ServerName: host, MinVersion: tls.VersionTLS12}
	if d.cfg.CAFile == "" {
		return options, nil
	}
	pool, err := readCertificates(d.cfg.CAFile)
	if err != nil {
		return nil, fmt.Errorf("read ldap-ca-file: %w", err)
	}
	options.RootCAs = pool
	return options, nil
}

// extend resets the deadline, so that the next requests get the full timeout.
func (c *conn) extend() { c.setDeadline(clock.Mono().Add(c.d.cfg.Timeout)) }

func (c *conn) setDeadline(t time.Time) {
	c.deadline = t
	_ = c.raw.SetDeadline(t)
}

// bindService logs in with the service account, if there is one.
func (c *conn) bindService() error {
	if c.d.cfg.BindDN == "" {
		return nil
	}
	err := c.Bind(c.d.cfg.BindDN, c.d.cfg.BindPassword)
	switch {
	case err == nil:
		return nil
	case isDenial(err):
		return fmt.Errorf("%s rejected the login of %s; check ldap-bind-dn and ldap-bind-password: %w", c.url, c.d.cfg.BindDN, err)
	}
	return fmt.Errorf("log in to %s: %w", c.url, c.explain(err))
}

// explain returns the error of a request, or a clear timeout error, because the library's doesn't mention the timeout.
// If the server didn't respond, the next connection starts with another one.
func (c *conn) explain(err error) error {
	if isResponse(err) {
		return err
	}
	d := c.d
	d.mu.Lock()
	if d.cfg.URLs[d.first] == c.url {
		d.first = (d.first + 1) % len(d.cfg.URLs)
	}
	d.mu.Unlock()
	if !clock.Mono().Before(c.deadline) {
		return fmt.Errorf("no response from %s in time", c.url)
	}
	return err
}

// find returns the entry of a user. It returns ErrNotFound if there is none.
func (c *conn) find(name string) (*goldap.Entry, error) {
	d := c.d
	found, err := c.search(d.cfg.BaseDN, expand(d.cfg.UserFilter, "", name), 2, d.attributes)
	if err != nil {
		return nil, fmt.Errorf("search for users: %w", err)
	}
	switch len(found) {
	case 0:
		return nil, ErrNotFound
	case 1:
		// LDAP servers also match names with extra spaces or look-alike characters. Reject these, because each
		// variant would get its own count of failed logins.
		if names := d.namesOf(found[0]); len(names) > 0 && !containsName(names, name) {
			return nil, ErrNotFound
		}
		return found[0], nil
	}
	return nil, fmt.Errorf("several entries match the user name %q, such as %s and %s; narrow ldap-base-dn or ldap-user-filter", name, found[0].DN, found[1].DN)
}

// errCutOff comes with the entries of a search that the server ended at its size limit.
var errCutOff = errors.New("the search for groups exceeds the size limit of the directory")

// pageSize is the number of entries per page. Active Directory allows 1,000.
const pageSize = 500

// search returns up to `limit` entries below base. If `limit` is 0, it returns all of them, or some and errCutOff.
func (c *conn) search(base, filter string, limit int, attributes []string) ([]*goldap.Entry, error) {
	request := goldap.NewSearchRequest(base, goldap.ScopeWholeSubtree, goldap.NeverDerefAliases, limit, 0, false, filter, attributes, nil)
	res, err := c.Search(request)
	if limit == 0 && res != nil && goldap.IsErrorWithCode(err, goldap.LDAPResultSizeLimitExceeded) {
		paged, err := c.SearchWithPaging(request, pageSize) // only now, because some servers refuse pages
		if err != nil {
			return res.Entries, errCutOff
		}
		return paged.Entries, nil
	}
	anonymous := ""
	if c.d.cfg.BindDN == "" {
		anonymous = "; the directory may not allow anonymous searches: set ldap-bind-dn and ldap-bind-password"
	}
	switch {
	case err == nil, goldap.IsErrorWithCode(err, goldap.LDAPResultSizeLimitExceeded) && res != nil && len(res.Entries) > 0:
		return res.Entries, nil
	case goldap.IsErrorWithCode(err, goldap.LDAPResultNoSuchObject):
		return nil, fmt.Errorf("%s has no entry %s, or hides it%s", c.url, base, anonymous)
	case goldap.IsErrorAnyOf(err, goldap.LDAPResultOperationsError, goldap.LDAPResultInsufficientAccessRights, goldap.LDAPResultStrongAuthRequired):
		return nil, fmt.Errorf("%s refused the search: %w%s", c.url, err, anonymous)
	}
	return nil, c.explain(err)
}

// expand fills in the placeholders of a filter.
func expand(filter, dn, name string) string {
	return strings.NewReplacer("{dn}", goldap.EscapeFilter(dn), "{name}", goldap.EscapeFilter(name)).Replace(filter)
}

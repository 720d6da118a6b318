package cluster

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/nacre-server/nacre/server/base/charset"
)

// maxEntries and maxListBytes limit a member list, in entries and bytes.
const (
	maxEntries   = 1000
	maxListBytes = 1 << 20
)

// Entry is an entry of a member list.
type Entry struct {
	Host           string
	Port, PeerPort int
}

// Addr returns the host:port of the entry.
func (e Entry) Addr() string { return join(e.Host, e.Port) }

// PeerAddr returns the address of the entry's peer RPC.
func (e Entry) PeerAddr() string { return join(e.Host, e.PeerPort) }

// ParseEntry parses an entry of a cluster.conf: host, host:port or [IPv6]:port, optionally as a URL. port is
// the default port, 0 for DefaultPort. "?peer_port=N" sets a different port for peer RPC.
func ParseEntry(text string, port int) (Entry, error) {
	text = strings.TrimSpace(text)
	addr, query, _ := strings.Cut(normalize(text), "?")
	if scheme, rest, ok := strings.Cut(addr, "://"); ok && (strings.EqualFold(scheme, "http") || strings.EqualFold(scheme, "https")) {
		addr, _, _ = strings.Cut(rest, "/")
	}
	e := Entry{Host: addr, Port: cmp.Or(port, DefaultPort)}
	if host, port, err := net.SplitHostPort(addr); err == nil {
		n, err := strconv.Atoi(port)
		if err != nil || n < 1 || n > 65535 {
			return e, fmt.Errorf("%q: the port must be a number up to 65535", text)
		}
		e.Host, e.Port = host, n
	} else if ip, err := netip.ParseAddr(strings.Trim(addr, "[]")); err == nil {
		e.Host = ip.String()
	} else if strings.Contains(addr, ":") {
		return e, fmt.Errorf("%q must be host, host:port or [IPv6]:port", text)
	}
	if e.Host == "" || len(e.Host) > maxHost || strings.ContainsAny(e.Host, " \t/@") {
		return e, fmt.Errorf("%q must be host, host:port or [IPv6]:port", text)
	}
	e.PeerPort = e.Port + PeerOffset
	// Nacos files may also contain raft_port, site and weight, which are ignored.
	if values, err := url.ParseQuery(query); err == nil && values.Has("peer_port") {
		n, err := strconv.Atoi(values.Get("peer_port"))
		if err != nil || n < 1 || n > 65535 {
			return e, fmt.Errorf("%q: peer_port must be a number up to 65535", text)
		}
		e.PeerPort = n
	}
	return e, nil
}

// ParseMembers parses the entries of the `members` setting. port is the default port, as for ParseEntry.
func ParseMembers(list []string, port int) ([]Entry, error) {
	entries, _, err := parse(strings.Join(list, "\n"), port)
	return entries, err
}

// ParseList parses the lines of a cluster.conf, with one entry per line or several separated by commas.
// Comments start with #. The error lists entries that were skipped as invalid, and entries that were accepted
// but contain full-width characters. port is the default port, as for ParseEntry.
func ParseList(r io.Reader, port int) ([]Entry, error) {
	b, err := io.ReadAll(io.LimitReader(r, maxListBytes))
	if err != nil {
		return nil, err
	}
	entries, warnings, err := parse(string(charset.Default.Convert(b)), port)
	return entries, errors.Join(err, warnings)
}

func parse(text string, port int) (entries []Entry, warning, err error) {
	var warnings, errs []error
	for line := range strings.Lines(text) {
		clean := normalize(line)
		clean, _, _ = strings.Cut(clean, "#")
		before := len(entries)
		for item := range strings.FieldsFuncSeq(clean, func(r rune) bool { return r == ',' || r == ';' }) {
			if item = strings.TrimSpace(item); item == "" {
				continue
			}
			e, err := ParseEntry(item, port)
			if err != nil {
				errs = append(errs, err)
				continue
			}
			if i := slices.IndexFunc(entries, func(o Entry) bool { return strings.EqualFold(o.Addr(), e.Addr()) }); i < 0 && len(entries) < maxEntries {
				entries = append(entries, e)
			} else if i >= 0 && e.PeerPort != e.Port+PeerOffset {
				entries[i] = e
			}
		}
		typed, _, _ := strings.Cut(strings.TrimSpace(line), "#")
		if len(entries) > before && strings.ContainsFunc(typed, isFullWidth) {
			warnings = append(warnings, fmt.Errorf("converted full-width characters in %q to %s", typed, strings.TrimSpace(clean)))
		}
	}
	return entries, errors.Join(warnings...), errors.Join(errs...)
}

// firstFullWidth and lastFullWidth delimit the full-width forms of the characters ! to ~. These forms are in ASCII
// order.
const firstFullWidth, lastFullWidth = '！', '～'

func isFullWidth(r rune) bool {
	return r >= firstFullWidth && r <= lastFullWidth || r == '。' || r == '、'
}

// normalize removes invisible characters that editors and keyboards add (byte order marks, zero-width spaces)
// and converts no-break spaces and full-width forms.
func normalize(text string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r >= firstFullWidth && r <= lastFullWidth:
			return r - firstFullWidth + '!'
		case r == '。':
			return '.'
		case r == '、':
			return ','
		case r == '\u00a0' || r == '\u3000':
			return ' '
		case r == '\ufeff' || r >= '\u200b' && r <= '\u200f' || r == '\u2060':
			return -1
		}
		return r
	}, text)
}

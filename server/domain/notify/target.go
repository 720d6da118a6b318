package notify

import (
	"encoding/base64"
	"net/mail"
	"net/url"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/base/apprecords"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/resource"
)

// Kind is the kind of a target, which determines the format of its messages.
type Kind string

// The kinds of targets.
const (
	Webhook  Kind = "webhook"
	Slack    Kind = "slack"
	Teams    Kind = "teams"
	DingTalk Kind = "dingtalk"
	Feishu   Kind = "feishu"
	WeCom    Kind = "wecom"
	Mail     Kind = "mail"
)

// Kinds has all kinds of targets.
var Kinds = []Kind{Webhook, Slack, Teams, DingTalk, Feishu, WeCom, Mail}

// HasKey reports whether messages to targets of this kind can be signed with a key.
func (k Kind) HasKey() bool { return k == Webhook || k == DingTalk || k == Feishu }

// Languages are the languages of messages.
var Languages = []string{"en", "zh"}

// Limits of targets.
const (
	MaxTargets    = 200
	MaxName       = 64
	maxURL        = 2048
	maxKey        = 512
	maxRecipients = 100
	maxFilters    = 200
	maxFilter     = 256
	// DefaultStale is the default of Target.StaleMs. MinStale and MaxStale are its limits.
	DefaultStale = 5 * time.Minute
	MinStale     = time.Second
	MaxStale     = 30 * 24 * time.Hour
)

// Target is where notifications are sent. It is immutable.
type Target struct {
	Name     string `json:"-"`
	Kind     Kind   `json:"kind"`
	Disabled bool   `json:"disabled,omitempty"`
	// Events are the types of notifications that the target receives.
	Events []Type `json:"events"`
	// Namespaces, Groups and Owner filter the notifications; an empty value means no filter. However, if Namespaces
	// is empty, configuration changes are only sent for production namespaces, or if they skipped an approval.
	Namespaces []string `json:"namespaces,omitempty"`
	Groups     []string `json:"groups,omitempty"`
	Owner      string   `json:"owner,omitempty"`
	// StaleMs is how long a client must be out of date before the target receives a notification.
	StaleMs int64 `json:"staleMs,omitempty"`
	// Language is the language of the messages, one of Languages.
	Language string `json:"language"`
	// Recipients are the addresses of a Mail target.
	Recipients []string `json:"recipients,omitempty"`
	// Host is the part of the URL that may be shown: scheme, host and port.
	Host string `json:"host,omitempty"`
	// Signed reports whether the target has a key.
	Signed bool `json:"signed,omitempty"`
	// Secrets are the URL and the key, encrypted with the data key SecretKey if it isn't "".
	Secrets   []byte `json:"secrets,omitempty"`
	SecretKey string `json:"secretKey,omitempty"`

	// Start can be nil in a stored target.
	Start *Start `json:"start,omitempty"`

	CreatedMs  int64 `json:"createdMs"`
	ModifiedMs int64 `json:"modifiedMs"`
}

// Secrets are the parts of a target that are never shown after they were saved.
type Secrets struct {
	// URL usually contains a token.
	URL string `json:"url,omitempty"`
	// Key signs the messages.
	Key string `json:"key,omitempty"`
}

// Selects reports whether the target receives notifications of the given type about item x. afterMs is the
// threshold of a ClientStale notification.
func (t *Target) Selects(of Type, x *Item, afterMs int64) bool {
	switch {
	case t.Disabled || !slices.Contains(t.Events, of.SelectedBy()):
		return false
	case of.isOfServer():
		return true
	case of == ClientStale && afterMs != t.StaleMs, of.IsOfRollout() && t.Start != nil && x.SinceMs < t.Start.AtMs:
		return false
	case of == ConfigChanged && len(t.Groups) == 0 && x.isRoutine():
		return false
	case len(t.Namespaces) == 0 && of == ConfigChanged && !x.Production && !x.Emergency:
		return false
	case !matches(t.Namespaces, x.Namespace) || !matches(t.Groups, x.Group):
		return false
	}
	return t.Owner == "" || !of.hasOwner() || t.Owner == x.Owner
}

// isRoutine reports whether the item is a record that applications write at each start, and skipped no approval.
func (x *Item) isRoutine() bool {
	return !x.Emergency && apprecords.Is(resource.ConfigKey{Group: x.Group, DataID: x.DataID})
}

// matches reports whether a filter is empty or has a pattern for the name.
func matches(filter []string, name string) bool {
	return len(filter) == 0 || slices.ContainsFunc(filter, func(p string) bool { return p != "" && resource.MatchPattern(p, []byte(name)) })
}

// Fault codes for invalid targets. Each identifies the invalid field.
const (
	CodeName       fault.Code = "notifyName"
	CodeExists     fault.Code = "notifyExists"
	CodeURL        fault.Code = "notifyURL"
	CodeKey        fault.Code = "notifyKey"
	CodeRecipients fault.Code = "notifyRecipients"
	CodeEvents     fault.Code = "notifyEvents"
	CodeStale      fault.Code = "notifyStale"
	CodeFilter     fault.Code = "notifyFilter"
)

func invalid(code fault.Code, format string, args ...any) error {
	return fault.New(fault.Invalid, format, args...).WithCode(code)
}

func checkName(name string) error {
	if name == "" || utf8.RuneCountInString(name) > MaxName || !utf8.ValidString(name) || strings.TrimSpace(name) != name ||
		strings.ContainsFunc(name, func(r rune) bool { return r == '/' || !unicode.IsPrint(r) }) {
		return invalid(CodeName, "the name must have 1 to %d printable characters, without a slash", MaxName)
	}
	return nil
}

// Check returns an Invalid fault if Save would refuse the target with these secrets.
func Check(t Target, x Secrets) error {
	t.Events, t.Recipients = slices.Clone(t.Events), slices.Clone(t.Recipients) // t.check modifies them
	if err := t.check(); err != nil {
		return err
	}
	return t.checkSecrets(&x)
}

// check returns an Invalid fault if the target can't be saved. It normalizes the lists.
func (t *Target) check() error {
	if err := checkName(t.Name); err != nil {
		return err
	}
	if !slices.Contains(Kinds, t.Kind) {
		return invalid("", "unknown kind %.40q, must be webhook, slack, teams, dingtalk, feishu, wecom or mail", t.Kind)
	}
	if !slices.Contains(Languages, t.Language) {
		return invalid("", "unknown language %.40q, must be en or zh", t.Language)
	}
	if len(t.Events) == 0 {
		return invalid(CodeEvents, "select at least one event")
	}
	for _, e := range t.Events {
		if by := e.SelectedBy(); by != e {
			return invalid(CodeEvents, "event %s can't be selected alone: select %s, which includes it", e, by)
		}
		if !slices.Contains(Types, e) {
			return invalid(CodeEvents, "unknown event %.40q, must be one of %s", e, join(Types))
		}
	}
	slices.SortFunc(t.Events, func(a, b Type) int { return slices.Index(Types, a) - slices.Index(Types, b) })
	t.Events = slices.Compact(t.Events)
	if t.StaleMs < MinStale.Milliseconds() || t.StaleMs > MaxStale.Milliseconds() {
		return invalid(CodeStale, "the time until a client counts as out of date must be from 1 second to 30 days")
	}
	for _, list := range [][]string{t.Namespaces, t.Groups, {t.Owner}} {
		if len(list) > maxFilters {
			return invalid(CodeFilter, "%d namespaces or groups are selected, at most %d are allowed", len(list), maxFilters)
		}
		for _, s := range list {
			if len(s) > maxFilter || !utf8.ValidString(s) {
				return invalid(CodeFilter, "namespaces, groups and owners have at most %d bytes", maxFilter)
			}
		}
	}
	return t.checkRecipients()
}

func join(types []Type) string {
	names := make([]string, len(types))
	for i, t := range types {
		names[i] = string(t)
	}
	return strings.Join(names, ", ")
}

func (t *Target) checkRecipients() error {
	if t.Kind != Mail {
		if len(t.Recipients) > 0 {
			return invalid(CodeRecipients, "recipients are only for the kind mail; a %s target sends to its URL", t.Kind)
		}
		return nil
	}
	if len(t.Recipients) == 0 || len(t.Recipients) > maxRecipients {
		return invalid(CodeRecipients, "enter 1 to %d mail addresses", maxRecipients)
	}
	for i, r := range t.Recipients {
		a, err := mail.ParseAddress(r)
		if err != nil || len(r) > maxFilter || strings.ContainsFunc(r, unicode.IsControl) {
			return invalid(CodeRecipients, "%.80q is not a mail address", r)
		}
		t.Recipients[i] = a.Address
	}
	return nil
}

// keyPrefix is the prefix of webhook signing keys, as defined by Standard Webhooks. The key's bytes follow in
// Base64.
const keyPrefix = "whsec_"

// KeyBytes returns the bytes of a key for signed webhooks. ok is false if its form is invalid.
func KeyBytes(key string) (b []byte, ok bool) {
	text, ok := strings.CutPrefix(key, keyPrefix)
	b, err := base64.StdEncoding.DecodeString(text)
	return b, ok && err == nil && len(b) >= 24 && len(b) <= 64
}

// checkSecrets returns an Invalid fault if the URL or the key doesn't fit the target, and sets t.Host and t.Signed.
func (t *Target) checkSecrets(s *Secrets) error {
	if t.Kind == Mail {
		if *s != (Secrets{}) {
			return invalid(CodeURL, "a mail target has no URL or key; it sends to its recipients through the server in the setting smtp-addr")
		}
		t.Host, t.Signed = "", false
		return nil
	}
	u, err := url.Parse(s.URL)
	switch {
	case s.URL == "":
		return invalid(CodeURL, "the URL is required")
	case err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" || len(s.URL) > maxURL:
		// The text of err would contain the URL with its token.
		return invalid(CodeURL, "the URL must start with http:// or https:// and a host, and have at most %d bytes", maxURL)
	case u.User != nil:
		return invalid(CodeURL, "the URL must not contain a user name or password")
	}
	t.Host = u.Scheme + "://" + u.Host
	if !t.Kind.HasKey() && s.Key != "" {
		return invalid(CodeKey, "messages to %s can't be signed; a key is only for the kinds webhook, dingtalk and feishu", t.Kind)
	}
	if t.Signed = s.Key != ""; !t.Signed {
		return nil
	}
	if _, ok := KeyBytes(s.Key); t.Kind == Webhook && !ok {
		return invalid(CodeKey, "the key must be whsec_ followed by 24 to 64 bytes in Base64; leave it empty to create one")
	}
	if len(s.Key) > maxKey || strings.ContainsFunc(s.Key, func(r rune) bool { return !unicode.IsPrint(r) }) {
		return invalid(CodeKey, "the key must have at most %d printable characters", maxKey)
	}
	return nil
}

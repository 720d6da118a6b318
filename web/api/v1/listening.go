package v1

import (
	"errors"
	"fmt"
	"net/url"
	"strings"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/web/api/nacos"
)

// Separators and maximum number of entries in the Listening-Configs parameter.
const (
	wordEnd    = '\x02'
	lineEnd    = '\x01'
	maxEntries = 10_000
)

// errListening is the error for an invalid Listening-Configs parameter.
var errListening = errors.New("invalid probeModify")

// errNoEntry explains the usual mistakes in a poll that was written by hand.
var errNoEntry = fmt.Errorf("%w: each entry must be dataId%%02group%%02md5%%01 or dataId%%02group%%02md5%%02tenant%%01", errListening)

// listeningSet contains the configurations that a poll listens to.
type listeningSet struct {
	watches []delivery.Watch
	// spelling contains the client's spelling of the default namespace, for entries that name it explicitly.
	// Responses must repeat this spelling. The map is nil for most polls.
	spelling map[config.Key]string
}

// parseListening parses the Listening-Configs parameter. Each entry consists of dataId, group, md5 and an optional
// tenant, separated by \x02, and ends with \x01. Text after the last entry is ignored. For duplicate entries, the
// last one wins. Names are not checked.
func parseListening(text string) (set listeningSet, _ error) {
	if strings.ContainsAny(text, "%+") { // decoded a second time, as in Nacos
		// If decoding fails, the text is used as it is, so that a literal '%' in one name doesn't fail the whole request.
		if decoded, err := url.QueryUnescape(text); err == nil {
			text = decoded
		}
	}
	if nacos.Blank(text) {
		return set, errListening
	}
	n := strings.Count(text, string(lineEnd))
	if n == 0 {
		return set, errNoEntry
	}
	if n > maxEntries {
		return set, fmt.Errorf("%w: the poll has %d configurations, at most %d are allowed", errListening, n, maxEntries)
	}
	set.watches = make([]delivery.Watch, 0, n)
	for {
		line, rest, found := strings.Cut(text, string(lineEnd))
		if !found {
			return set.unique(), nil
		}
		text = rest
		if err := set.add(line); err != nil {
			return listeningSet{}, err
		}
	}
}

// add parses an entry.
func (s *listeningSet) add(line string) error {
	dataID, rest, ok1 := strings.Cut(line, string(wordEnd))
	group, rest, ok2 := strings.Cut(rest, string(wordEnd))
	if !ok1 || !ok2 {
		return errListening
	}
	md5, tenant, _ := strings.Cut(rest, string(wordEnd))
	if strings.IndexByte(tenant, wordEnd) >= 0 {
		return errListening
	}
	k := config.Key{Namespace: nacos.LegacyNamespace(tenant), Group: group, DataID: dataID}
	s.watches = append(s.watches, delivery.Watch{Key: k, MD5: md5})
	if word := strings.TrimSpace(tenant); word != "" && nacos.LegacyTenant(k.Namespace) == "" {
		if s.spelling == nil {
			s.spelling = make(map[config.Key]string)
		}
		s.spelling[k] = word
	} else {
		delete(s.spelling, k)
	}
	return nil
}

// unique removes all but the last entry for each key.
func (s listeningSet) unique() listeningSet {
	if len(s.watches) < 2 {
		return s
	}
	at := make(map[config.Key]int, len(s.watches))
	unique := s.watches[:0]
	for _, w := range s.watches {
		if i, exists := at[w.Key]; exists {
			unique[i] = w
			continue
		}
		at[w.Key] = len(unique)
		unique = append(unique, w)
	}
	s.watches = unique
	return s
}

// keys returns the keys of the watches with the given indexes.
func (s *listeningSet) keys(at []int) []config.Key {
	out := make([]config.Key, len(at))
	for i, j := range at {
		out[i] = s.watches[j].Key
	}
	return out
}

// tenantOf returns the tenant for a response about k: the client's spelling, or "" if it sent none.
func (s *listeningSet) tenantOf(k config.Key) string {
	if word, ok := s.spelling[k]; ok {
		return word
	}
	return nacos.LegacyTenant(k.Namespace)
}

// encodeChanged encodes the keys for the response to a long poll, without the line end.
func (s *listeningSet) encodeChanged(keys []config.Key) string {
	var b strings.Builder
	for _, k := range keys {
		encodeKey(&b, k, s.tenantOf(k))
	}
	return b.String()
}

func encodeKey(b *strings.Builder, k config.Key, tenant string) {
	b.WriteString(url.QueryEscape(k.DataID))
	b.WriteString("%02")
	b.WriteString(url.QueryEscape(k.Group))
	if tenant != "" {
		b.WriteString("%02")
		b.WriteString(url.QueryEscape(tenant))
	}
	b.WriteString("%01")
}

// encodeOne returns the response body for a poll with one changed key.
func encodeOne(k config.Key, tenant string) []byte {
	var b strings.Builder
	b.Grow(len(k.DataID) + len(k.Group) + len(tenant) + 16)
	encodeKey(&b, k, tenant)
	b.WriteByte('\n')
	return []byte(b.String())
}

// encodePlain is like encodeOne, for polls that omit the tenant for the default namespace.
func encodePlain(k config.Key) []byte { return encodeOne(k, nacos.LegacyTenant(k.Namespace)) }

// encodeOld encodes the keys for the header that the oldest clients read.
func encodeOld(keys []config.Key) string {
	var b strings.Builder
	for _, k := range keys {
		b.WriteString(k.DataID + ":" + k.Group + ";")
	}
	return b.String()
}

package promotion

import (
	"net/netip"
	"regexp"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/mask"
)

// judge finds the values of a source that belong to its stage.
type judge struct {
	words []string
	// own counts the keys of the source with each host, and known has the hosts of the target.
	own, known map[string]int
}

func newJudge(source *File, from, into *format.Fields) *judge {
	return &judge{words: source.Words, own: countHosts(from), known: countHosts(into)}
}

func countHosts(fields *format.Fields) map[string]int {
	counts := make(map[string]int)
	for _, f := range fields.All {
		for _, host := range hostsOf(f.Key, f.Text) {
			counts[host]++
		}
	}
	return counts
}

// judge sets the caution of a key. `into` is nil if the target lacks it.
func (j *judge) judge(d *Difference, from, into *format.Field) {
	d.Caution, d.NeedsValue = secretCaution(d.Source, d.Target)
	if d.Caution == "" {
		d.Caution, d.StageWord = j.belongsToStage(from, into)
	}
}

// secretCaution returns Secret if a value has a hidden part. It needs a value unless the target has its own for each.
func secretCaution(source, target Value) (_ Caution, needsValue bool) {
	if !source.Hidden {
		return "", false
	}
	return Secret, strings.Count(source.Text, mask.Placeholder) > strings.Count(target.Text, mask.Placeholder)
}

// belongsToStage returns NamesStage with its word, Address or "". `into` may be nil.
func (j *judge) belongsToStage(from, into *format.Field) (_ Caution, word string) {
	word = j.stageWord(from.Text, valueOf(into).Text)
	if word == "" && into == nil {
		word = j.stageWord(from.Profile, "")
	}
	if word != "" {
		return NamesStage, word
	}
	for _, host := range hostsOf(from.Key, from.Text) {
		usedElsewhere := j.own[host] > 1
		isKnown := j.known[host] > 0
		if host == "localhost" || strings.HasPrefix(host, "127.") { // says nothing about where other programs run
			isKnown = slices.Contains(hostsOf(from.Key, valueOf(into).Text), host)
		}
		if !isKnown && (isInternal(host) || usedElsewhere) {
			return Address, ""
		}
	}
	return "", ""
}

// stageWord returns a word for the stage that a text has more often than the text that it replaces, "" for none.
func (j *judge) stageWord(text, replaced string) string {
	for _, word := range j.words {
		if countWord(text, word) > countWord(replaced, word) {
			return word
		}
	}
	return ""
}

// countWord counts a word where no letter touches it, in any case.
func countWord(text, word string) (n int) {
	text = strings.ToLower(text)
	isLetter := func(i int) bool { return i >= 0 && i < len(text) && 'a' <= text[i] && text[i] <= 'z' }
	for at := 0; ; at += len(word) {
		i := strings.Index(text[at:], word)
		if i < 0 {
			return n
		}
		at += i
		if !isLetter(at-1) && !isLetter(at+len(word)) {
			n++
		}
	}
}

var (
	// address matches a host in a URL or before a port, an IPv4 address, and a name that only works in a private network.
	address = regexp.MustCompile(`://(?:[^/@\s"]*@)?([\w.-]+)|\b([a-z][\w-]*(?:\.[\w-]+)+):\d{2,5}\b|` +
		`\b(\d{1,3}(?:\.\d{1,3}){3})\b|\b(localhost|[\w.-]+\.(?:local|lan|svc|corp|intranet|internal))(?:$|[^\w.-])`)
	hostKey   = regexp.MustCompile(`(?i)(host|hostname|addr|address|server|node|broker|endpoint)(s|es)?$`)
	hostValue = regexp.MustCompile(`^([a-z][\w.-]*)(?::\d+)?$`)
	// discovery matches the URLs that name a service instead of a host.
	discovery = regexp.MustCompile(`\blb:(\w+:)?//[\w.-]+`)
)

// hostsOf returns the hosts in the value of a key, each once.
func hostsOf(key, text string) (hosts []string) {
	text = strings.ToLower(text)
	if m := hostValue.FindStringSubmatch(text); m != nil && text != "true" && text != "false" && hostKey.MatchString(key) {
		return m[1:]
	}
	if !strings.ContainsAny(text, ".:") && text != "localhost" || strings.HasSuffix(strings.ToLower(key), "version") {
		return nil
	}
	for _, m := range address.FindAllStringSubmatch(discovery.ReplaceAllLiteralString(text, ""), 100) {
		if host := strings.Join(m[1:], ""); !slices.Contains(hosts, host) {
			hosts = append(hosts, host)
		}
	}
	return hosts
}

// isInternal reports whether a host is likely to differ between stages: an IP address, or a name without a public domain.
func isInternal(host string) bool {
	if ip, err := netip.ParseAddr(host); err == nil {
		return !ip.IsUnspecified()
	}
	dot := strings.LastIndexByte(host, '.')
	return dot < 0 || slices.Contains([]string{"local", "lan", "svc", "corp", "intranet", "internal"}, host[dot+1:])
}

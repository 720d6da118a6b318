package audit

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"strconv"
	"unicode/utf8"

	"github.com/nacre-server/nacre/server/base/excerpt"
)

// Entry is a line of the log.
type Entry struct {
	// Seq is the line number. Numbers are consecutive on each node.
	Seq uint64 `json:"seq"`
	// Ms is when the result was known, in ms since 1970.
	Ms   int64  `json:"ms"`
	User string `json:"user,omitempty"`
	// Token is the name of the request's API token. If the request needed no login because it came from a network in the
	// setting network-users, Token names that network instead. Otherwise it is "".
	Token string `json:"token,omitempty"`
	IP    string `json:"ip,omitempty"`
	// Via is the API through which the request arrived: v1, v2, v3, nacre, grpc or console.
	Via string `json:"via,omitempty"`
	// Action is a fixed name, such as "config.publish". Actions with the prefix "audit." are about the log itself.
	Action string `json:"action"`
	// Namespace, Group, Name and Part identify the object, see journal.AuditRecord.
	Namespace string `json:"namespace,omitempty"`
	Group     string `json:"group,omitempty"`
	Name      string `json:"name,omitempty"`
	Part      string `json:"part,omitempty"`
	// Result is Done, Refused or Unknown. The field Why gives the reason if the result is not Done.
	Result string `json:"result"`
	Why    string `json:"why,omitempty"`
	// Revision is the revision of the change, if there is one. History contains the previous and the new
	// content.
	Revision uint64 `json:"revision,omitempty"`
	// The field After holds the hash of the previous file's last line. It is only set in the first line of a file.
	After string `json:"after,omitempty"`
	// Chain is the hex SHA-256 of the previous line's Chain, followed by this line without its Chain field.
	Chain string `json:"chain"`
}

// The possible results of a request.
const (
	Done    = "done"
	Refused = "refused"
	// Unknown means that a write was not confirmed in time. It may have taken effect.
	Unknown = "unknown"
)

// The actions of the log itself.
const (
	// ActionFile is the first line of each file and refers to the end of the previous one.
	ActionFile = "audit.file"
	// ActionStart and ActionStop are logged when the process starts and stops. A killed process logs no
	// ActionStop.
	ActionStart = "audit.start"
	ActionStop  = "audit.stop"
	// ActionCut means that an incomplete last line was removed, for example after a power failure.
	ActionCut = "audit.cut"
	// ActionGap means that lines could not be written.
	ActionGap = "audit.gap"
)

// maxText limits each text in bytes. Names are always shorter, but error messages may not be.
const maxText = 1024

// link is the hash that connects a line to the previous one.
type link [sha256.Size]byte

const (
	chainField = `,"chain":"`
	// chainLen is the length of a line's suffix, from the comma before the chain field to the closing brace.
	chainLen = len(chainField) + 2*sha256.Size + len(`"}`)
	seqField = `{"seq":`
)

// appendLine appends e as a line to dst and returns the hash of the line. prev is the hash of the previous
// line.
func appendLine(dst []byte, e *Entry, prev link) ([]byte, link) {
	start := len(dst)
	dst = strconv.AppendUint(append(dst, seqField...), e.Seq, 10)
	dst = strconv.AppendInt(append(dst, `,"ms":`...), e.Ms, 10)
	dst = appendField(dst, "user", e.User)
	dst = appendField(dst, "token", e.Token)
	dst = appendField(dst, "ip", e.IP)
	dst = appendField(dst, "via", e.Via)
	dst = appendField(dst, "action", e.Action)
	dst = appendField(dst, "namespace", e.Namespace)
	dst = appendField(dst, "group", e.Group)
	dst = appendField(dst, "name", e.Name)
	dst = appendField(dst, "part", e.Part)
	dst = appendField(dst, "result", e.Result)
	dst = appendField(dst, "why", e.Why)
	if e.Revision > 0 {
		dst = strconv.AppendUint(append(dst, `,"revision":`...), e.Revision, 10)
	}
	dst = appendField(dst, "after", e.After)
	own := linkOf(prev, dst[start:])
	dst = hex.AppendEncode(append(dst, chainField...), own[:])
	return append(dst, '"', '}', '\n'), own
}

func appendField(dst []byte, name, value string) []byte {
	if value == "" {
		return dst
	}
	if len(value) > maxText {
		value = excerpt.LimitBytes(value, maxText)
	}
	dst = append(append(append(dst, ',', '"'), name...), '"', ':')
	for i := range len(value) {
		if c := value[i]; c < ' ' || c >= utf8.RuneSelf || c == '"' || c == '\\' || c == '<' || c == '>' || c == '&' {
			quoted, _ := json.Marshal(value) // never fails for a string
			return append(dst, quoted...)
		}
	}
	return append(append(append(dst, '"'), value...), '"')
}

// linkOf returns the hash of a line, given the previous line's hash `prev`. `body` is the line without its chain
// field.
func linkOf(prev link, body []byte) (own link) {
	h := sha256.New()
	h.Write(prev[:])
	h.Write(body)
	h.Sum(own[:0])
	return own
}

var errLine = errors.New("not an audit log entry")

// split parses a line without its newline into the parts that the chain needs: the line number, the hashed
// bytes and the hash.
func split(line []byte) (seq uint64, body []byte, own link, err error) {
	n := len(line) - chainLen
	if n < 0 || !bytes.HasPrefix(line[n:], []byte(chainField)) || !bytes.HasSuffix(line, []byte(`"}`)) {
		return 0, nil, own, errLine
	}
	if _, err := hex.Decode(own[:], line[n+len(chainField):len(line)-2]); err != nil {
		return 0, nil, own, errLine
	}
	rest, ok := bytes.CutPrefix(line, []byte(seqField))
	digits := bytes.IndexByte(rest, ',')
	if !ok || digits < 0 {
		return 0, nil, own, errLine
	}
	if seq, err = strconv.ParseUint(string(rest[:digits]), 10, 64); err != nil {
		return 0, nil, own, errLine
	}
	return seq, line[:n], own, nil
}

// parse parses a line without its newline. It does not verify the hash.
func parse(line []byte) (e Entry, err error) {
	if _, _, _, err = split(line); err != nil {
		return e, err
	}
	if json.Unmarshal(line, &e) != nil {
		return e, errLine
	}
	return e, nil
}

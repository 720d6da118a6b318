package load

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"

	"github.com/nacre-server/nacre/e2e/torture/history"
	"github.com/nacre-server/nacre/e2e/torture/lab"
)

// now is the position of a reader that wants only later changes.
const now = "now"

// errProtocol means that a node broke the feed's protocol, so that trying another node would hide a bug.
var errProtocol = errors.New("the feed broke its protocol")

// stream is an open stream of server-sent events.
type stream struct {
	io.Closer
	lines *bufio.Reader
}

// message is a change, a gap, or only a position if its Kind is empty.
type message struct {
	history.Change
	position string
}

// openStream requests the changes after a position. An EventSource keeps its address, and sends the position as a header.
func openStream(ctx context.Context, base, position string, asEventSource bool) (*stream, error) {
	query := url.Values{"kind": {"config.published,config.removed,gray"}, "after": {position}}
	header := http.Header{}
	if asEventSource && position != now {
		query.Set("after", now)
		header.Set("Accept", "text/event-stream")
		header.Set("Last-Event-ID", position)
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, base+"/nacre/v1/feed?"+query.Encode(), nil)
	if err != nil {
		return nil, err
	}
	req.Header = header
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	res, err := client.Do(req)
	if err != nil {
		return nil, err
	}
	if res.StatusCode == http.StatusOK {
		return &stream{res.Body, bufio.NewReader(res.Body)}, nil
	}
	defer res.Body.Close()
	body, _ := io.ReadAll(res.Body) // the status is enough
	if res.StatusCode == http.StatusServiceUnavailable {
		return nil, fmt.Errorf("open the feed: %s", body)
	}
	return nil, fmt.Errorf("%w: the position %q got status %d, expected 200 or 503: %s", errProtocol, position, res.StatusCode, body)
}

// next returns the next complete message that has a position.
func (s *stream) next() (message, error) {
	fields := map[string]string{}
	for {
		line, err := s.lines.ReadString('\n')
		if err != nil {
			return message{}, err
		}
		if line != "\n" {
			name, value, _ := strings.Cut(line, ":")
			fields[name] = strings.TrimSpace(value)
		} else if fields["id"] != "" || fields["event"] != "" {
			return parseMessage(fields["id"], fields["event"], fields["data"])
		}
	}
}

func parseMessage(id, event, data string) (message, error) {
	m := message{position: id}
	if event == "" {
		return m, nil
	}
	var e struct {
		Group, DataID, Gray, Position string
		Revision                      uint64
	}
	if err := json.Unmarshal([]byte(data), &e); err != nil || id == "" || e.Position != id {
		return m, fmt.Errorf("%w: %s has the id %q and the data %s, expected JSON with the id as its position", errProtocol, event, id, data)
	}
	m.Kind = event
	if event != history.Gap {
		m.Revision, m.File, m.Gray = e.Revision, fileName(e.Group, e.DataID), e.Gray
	}
	return m, nil
}

// firstMessage opens a stream, and returns the first message that `wanted` accepts.
func firstMessage(ctx context.Context, base, position string, wanted func(message) bool) (message, error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	s, err := openStream(ctx, base, position, false)
	if err != nil {
		return message{}, err
	}
	defer s.Close()
	for {
		if m, err := s.next(); err != nil || wanted(m) {
			return m, err
		}
	}
}

// FeedPosition returns the position of a node's newest change.
func FeedPosition(ctx context.Context, l *lab.Lab, node int) (string, error) {
	m, err := firstMessage(ctx, l.URL(node), now, func(message) bool { return true })
	return m.position, err
}

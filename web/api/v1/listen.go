package v1

import (
	"math"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/delivery"
	"github.com/nacre-server/nacre/web/api/nacos"
)

// A long poll is held for the client's timeout minus holdMargin, so that the response arrives before the
// client gives up. minHold and maxHold limit this time.
const (
	holdMargin = 500 * time.Millisecond
	minHold    = 10 * time.Second
	maxHold    = 5 * time.Minute
)

const (
	headerTimeout  = "Long-Pulling-Timeout"
	headerNoHangup = "Long-Pulling-Timeout-No-Hangup"
)

// PollHeader contains the header lines of the response to a long poll; see longpoll.Config.
const PollHeader = "Content-Type: " + nacos.JSONUTF8 + "\r\n" +
	"Cache-Control: no-cache,no-store\r\nPragma: no-cache\r\nExpires: Thu, 01 Jan 1970 00:00:00 GMT\r\n"

// listen responds with the client's changed configurations. If there are none and the client asks for a long poll,
// it waits for the next change.
func (a *api) listen(c *fiber.Ctx, p *nacos.Params) error {
	if a.AcceptsListeners != nil {
		if err := a.AcceptsListeners(); err != nil {
			return err
		}
	}
	text, ok := p.Get("Listening-Configs") // copied, because it is used after the handler has returned
	if !ok || nacos.Blank(text) {
		return caused(fiber.StatusBadRequest, errListening.Error())
	}
	set, err := parseListening(text)
	if err != nil {
		return caused(fiber.StatusBadRequest, err.Error())
	}
	slot, changed, err := a.Ops.Configs.Poll(c.UserContext(), a.Caller(c), a.poller(c), set.watches)
	if err != nil {
		return err
	}
	timeout := c.Context().Request.Header.Peek(headerTimeout)
	if timeout == nil {
		slot.EndPoll(false)
		return shortPoll(c, &set, set.keys(changed))
	}
	if len(changed) > 0 || strings.EqualFold(c.Get(headerNoHangup), "true") {
		slot.EndPoll(false)
		return sendChanged(c, &set, set.keys(changed))
	}
	hold, err := holdTime(string(timeout))
	if err != nil {
		slot.EndPoll(false)
		return err
	}
	return a.hold(c, &set, hold, slot)
}

// poller describes the polling client for the delivery ledger.
func (a *api) poller(c *fiber.Ctx) delivery.Poller {
	p := delivery.Poller{IP: a.ClientIP(c), App: c.Get("Client-AppName"), SDK: nacos.LibraryOf(c), Tag: strings.Clone(c.Get("Vipserver-Tag"))}
	if at, ok := c.Context().RemoteAddr().(*net.TCPAddr); ok {
		p.Port = uint16(at.Port)
	}
	return p
}

// hold parks the long poll until one of its configurations changes or the hold time is over.
func (a *api) hold(c *fiber.Ctx, set *listeningSet, hold time.Duration, slot *delivery.PollClient) error {
	encode := encodePlain
	if set.spelling != nil {
		spelled := &listeningSet{spelling: set.spelling}
		encode = func(k config.Key) []byte { return encodeOne(k, spelled.tenantOf(k)) }
	}
	poll := a.Park.New(a.Ops.Configs.PollAnswer(a.Caller(c), encode))
	if changed := slot.Wait(poll); len(changed) > 0 {
		slot.EndPoll(false)
		return sendChanged(c, set, changed)
	}
	return a.Park.Park(c.Context(), poll, hold, func() { slot.EndPoll(poll.ClientLeft()) })
}

// holdTime returns how long to hold a poll. The header is the client's timeout in ms.
func holdTime(header string) (time.Duration, error) {
	ms, err := strconv.ParseInt(header, 10, 64)
	if err != nil {
		return 0, caused(fiber.StatusBadRequest, "For input string: \""+header+"\"")
	}
	ms = min(max(ms, 0), math.MaxInt64/int64(time.Millisecond))
	return min(max(time.Duration(ms)*time.Millisecond-holdMargin, minHold), maxHold), nil
}

// sendChanged responds to a long poll. Without changed keys, the body is empty.
func sendChanged(c *fiber.Ctx, set *listeningSet, changed []config.Key) error {
	if len(changed) == 0 {
		return nacos.SendText(c, fiber.StatusOK, nacos.JSONUTF8, "")
	}
	nacos.NoCache(c)
	return nacos.SendText(c, fiber.StatusOK, nacos.JSONUTF8, set.encodeChanged(changed)+"\n")
}

// shortPoll responds immediately with the changed configurations: in two headers for the oldest clients, in
// the body for others.
func shortPoll(c *fiber.Ctx, set *listeningSet, changed []config.Key) error {
	nacos.NoCache(c)
	body := ""
	if readsHeaders(c.Get("Client-Version")) {
		c.Set("Probe-Modify-Response", encodeOld(changed))
		c.Set("Probe-Modify-Response-New", set.encodeChanged(changed))
	} else if len(changed) > 0 {
		body = set.encodeChanged(changed) + "\n"
	}
	return nacos.SendText(c, fiber.StatusOK, nacos.JSONUTF8, body)
}

// readsHeaders reports whether a client expects the response to a short poll in headers. This applies to clients
// older than 2.0.4 and to clients that don't send a version.
func readsHeaders(version string) bool {
	var parts [3]int
	for i, part := range strings.SplitN(version, ".", 3) {
		if j := strings.IndexFunc(part, func(r rune) bool { return r < '0' || r > '9' }); j >= 0 {
			part = part[:j]
		}
		n, err := strconv.Atoi(part)
		if err != nil {
			return true
		}
		parts[i] = n
	}
	return slices.Compare(parts[:], []int{2, 0, 4}) < 0
}

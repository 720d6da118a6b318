package probe

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/server/base/health"
	"github.com/nacre-server/nacre/server/base/recent"
)

// maxQueryAnswer is enough for 100,000 series.
const maxQueryAnswer = 16 << 20

var errNoResult = errors.New("no response")

// refusal is an error of Prometheus. Its message may quote the query, so only operators see it.
type refusal struct {
	status  int
	message string
}

func (r *refusal) Error() string { return fmt.Sprintf("status %d", r.status) }

// queryCheckInterval is how often Findings runs the query.
const queryCheckInterval = 30 * time.Second

// Findings reports a query that fails, before a rollout needs it. It doesn't block.
func (a *Apps) Findings() []finding.Finding {
	if a.cfg.Query == "" {
		return nil
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	r := round{Apps: a, now: clock.Mono(), every: queryCheckInterval}
	r.latest(appTarget{}, minAppPause)
	q := recent.Get(&a.requests, appTarget{})
	if q == nil || q.err == nil {
		return nil
	}
	text := q.err.Error()
	if refused, ok := errors.AsType[*refusal](q.err); ok && refused.message != "" {
		text += fmt.Sprintf(", %.200q", refused.message)
	}
	return []finding.Finding{finding.HealthQueryFailed.New("", text)}
}

// seriesAnswers is the result of the query by address. Port 0 stands for all instances at an IP address.
type seriesAnswers map[netip.AddrPort]health.Answer

func (s seriesAnswers) answerFor(i *health.Instance) health.Answer {
	if s == nil {
		return health.NotAsked
	}
	ip, _ := netip.ParseAddr(strings.Trim(i.IP, "[]"))
	at := func(port int) health.Answer {
		return s[netip.AddrPortFrom(ip, uint16(port))] //nolint:gosec // the registry checks ports
	}
	return cmp.Or(at(i.Port), at(i.Endpoint.Port), at(0), health.Unusable)
}

// evaluate runs the query. Its errors are shown to users, so they contain neither the URL nor a part of the response.
func (a *Apps) evaluate(ctx context.Context) (seriesAnswers, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, a.cfg.QueryURL, nil)
	if err != nil {
		return nil, errors.New("invalid health-query-url")
	}
	req.URL.Path = strings.TrimSuffix(strings.TrimRight(req.URL.Path, "/"), "/api/v1/query") + "/api/v1/query"
	req.URL.RawQuery = strings.TrimPrefix(req.URL.RawQuery+"&query="+url.QueryEscape(a.cfg.Query), "&")
	res, err := a.prometheus.Do(req)
	if _, ok := errors.AsType[*net.OpError](err); ok || ctx.Err() != nil && err != nil {
		return nil, errNoResult
	}
	if err != nil {
		return nil, errors.New("TLS or protocol error")
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		var body struct{ Error string }
		_ = json.NewDecoder(io.LimitReader(res.Body, maxAppAnswer)).Decode(&body) // a proxy sends no JSON
		return nil, &refusal{res.StatusCode, body.Error}
	}
	return parseSeries(io.LimitReader(res.Body, maxQueryAnswer))
}

func parseSeries(r io.Reader) (seriesAnswers, error) {
	var body struct {
		Data struct {
			ResultType string
			Result     []struct {
				Metric struct{ IP, Instance string }
				Value  [2]any // time and value
			}
		}
	}
	if err := json.NewDecoder(r).Decode(&body); err != nil || body.Data.ResultType != "vector" {
		return nil, errors.New("the result is not an instant vector")
	}
	answers := make(seriesAnswers)
	for _, series := range body.Data.Result {
		address := parseTarget(cmp.Or(series.Metric.IP, series.Metric.Instance))
		text, _ := series.Value[1].(string)
		value, err := strconv.ParseFloat(text, 64)
		switch {
		case err != nil, !address.IsValid():
		case math.IsNaN(value): // the error ratio of an idle instance
			answers[address] = cmp.Or(answers[address], health.Unusable)
		case value > 0:
			answers[address] = health.Down
		case answers[address] != health.Down:
			answers[address] = health.Up
		}
	}
	if len(answers) == 0 && len(body.Data.Result) > 0 {
		return nil, errors.New("no series has an IP address in the label instance or ip")
	}
	return answers, nil
}

func parseTarget(label string) netip.AddrPort {
	if ip, err := netip.ParseAddr(label); err == nil {
		return netip.AddrPortFrom(ip, 0)
	}
	address, _ := netip.ParseAddrPort(label)
	return address
}

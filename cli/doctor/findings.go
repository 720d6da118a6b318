package doctor

import (
	"cmp"
	"context"
	"net"
	"reflect"
	"slices"
	"strings"

	"github.com/nacre-server/nacre/server/base/apitypes"
	checks "github.com/nacre-server/nacre/server/base/finding"
)

// serverChecks adds the results of the server's own checks.
func (e *checker) serverChecks() {
	ctx, cancel := context.WithTimeout(e.ctx, e.timeout)
	defer cancel()
	var result apitypes.Findings
	if err := e.server.Get(ctx, "/findings", nil, &result); err != nil {
		e.add(stateError, "server checks", "skipped: %s", strings.ReplaceAll(err.Error(), "\n", ". "))
	}
	e.addFindings(result.Findings)
	e.addPassed(result.Passed)
}

// addFindings adds the server's findings. Nodes with the same finding share a line.
func (e *checker) addFindings(list []apitypes.Finding) {
	var distinct []apitypes.Finding
	for _, f := range list {
		f.NodeName = cmp.Or(f.NodeName, f.Node)
		// The doctor reports an unreachable or unready node as an error. The server only warns of such a node while writes
		// still work, because both states are normal during a restart.
		if f.ID == checks.Unreachable.ID || f.ID == checks.NotReady.ID {
			f.Severity = stateError
			e.down[f.NodeName] = true
		}
		isGiven := f.Node == "" || e.isGiven("//"+f.Node)
		if f.ID == checks.NotReady.ID && isGiven && e.hasProblem("ready") {
			continue
		}
		i := slices.IndexFunc(distinct, func(known apitypes.Finding) bool {
			known.Node = f.Node
			known.NodeName = f.NodeName
			return reflect.DeepEqual(known, f)
		})
		if i < 0 {
			distinct = append(distinct, f)
		} else if distinct[i].NodeName != f.NodeName {
			distinct[i].NodeName += ", " + f.NodeName
		}
	}
	for _, f := range distinct {
		e.add(f.Severity, f.Check, "%s", e.server.FindingText(f))
	}
}

// addPassed adds a line for each check of the server that found no problem. If checks skipped some nodes, it adds a single
// warning that names these nodes.
func (e *checker) addPassed(list []apitypes.PassedCheck) {
	var skipped []string
	for _, p := range list {
		text, nodes, isPartial := strings.Cut(p.Text, checks.NotCheckedOn)
		if isPartial {
			skipped = append(skipped, strings.Split(strings.TrimSuffix(nodes, ")"), ", ")...)
		}
		switch {
		case p.Check == checks.CheckAccess && e.isOpenRemotely():
			// The doctor tests for remote access without a login itself, because the server can't detect every proxy that
			// exposes it.
			open := checks.Open.New("", e.server.URL).EN
			e.add(stateWarning, p.Check, "%s %s", open.Problem, open.Fix)
		case strings.Contains(text, checks.NotChecked):
			e.add(stateWarning, p.Check, "%s", text)
		default:
			e.add(stateOK, p.Check, "%s", text)
		}
	}
	if len(skipped) > 0 {
		slices.Sort(skipped)
		e.add(stateWarning, "server checks", "some or all results leave out %s", strings.Join(slices.Compact(skipped), ", "))
	}
}

func (e *checker) hasProblem(check string) bool {
	return slices.ContainsFunc(e.findings, func(f finding) bool { return f.Check == check && f.State != stateOK })
}

// isOpenRemotely reports whether the server answers without a login at an address other than loopback.
func (e *checker) isOpenRemotely() bool {
	if _, err := e.status(e.server.Anonymous()); err != nil {
		return false
	}
	ips, err := net.DefaultResolver.LookupIP(e.ctx, "ip", hostOf(e.server.URL))
	return err != nil || !slices.ContainsFunc(ips, func(ip net.IP) bool { return ip.IsLoopback() || ip.IsUnspecified() })
}

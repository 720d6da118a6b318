package nacre

import (
	"net/http"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/advice"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/finding"
	"github.com/nacre-server/nacre/web/api/nacos"
	"github.com/nacre-server/nacre/web/api/openapi"
)

type findingsIn struct{}

func findingsOperation(a *api) endpoint {
	return jsonEndpoint(openapi.Operation{
		ID: "listFindings", Method: http.MethodGet, Path: "/findings", Summary: "Run the server's checks on all nodes, and list each problem with its fix.",
		Example: apitypes.Findings{
			Findings: []apitypes.Finding{findingOf(finding.DiskLow.New("", "800 MiB"))},
			Passed:   []apitypes.PassedCheck{{Check: finding.CheckCluster, Text: "standalone server"}},
		},
	}, a.findings)
}

func (a *api) findings(c *fiber.Ctx, _ *findingsIn) (*apitypes.Findings, error) {
	if _, err := a.Ops.Nodes.Inspect(a.Caller(c)); err != nil {
		return nil, err
	}
	report, err := a.Ops.Nodes.Check(nacos.Context(c), a.Caller(c))
	if err != nil {
		return nil, err
	}
	out := &apitypes.Findings{Findings: []apitypes.Finding{}, Passed: []apitypes.PassedCheck{}}
	for _, f := range report.Findings {
		out.Findings = append(out.Findings, findingOf(f))
	}
	for _, p := range report.Passed() {
		out.Passed = append(out.Passed, apitypes.PassedCheck(p))
	}
	return out, nil
}

func findingOf(f finding.Finding) apitypes.Finding {
	commands := f.Commands
	// These problems quote why the server is unavailable. Others can have names that applications have chosen.
	if f.ID == finding.NotReady.ID || f.ID == finding.FolderUnusable.ID {
		commands = advice.ForStatus(f.EN.Problem)
	}
	return apitypes.Finding{
		ID: f.ID, Check: f.Check, Severity: string(f.Severity), Node: f.Node, NodeName: f.NodeName,
		Problem: f.EN.Problem, Fix: f.EN.Fix, Advice: commands,
	}
}

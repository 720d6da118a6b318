package clients

import (
	"github.com/nacre-server/nacre/server/domain/naming"
	"github.com/nacre-server/nacre/server/ops"
	views "github.com/nacre-server/nacre/views/clients"
	"github.com/nacre-server/nacre/views/components"
)

func (v *view) checkProviders() *ops.ProviderCheck {
	return v.Ops.Services.Visible(v.Caller()).CheckProviders(v.Ctx.UserContext())
}

// withProviders returns the state of a client, or that it looks for a service in the wrong place.
func (v *view) withProviders(s components.State, check *ops.ProviderCheck, p *ops.Process) components.State {
	if len(check.Matches(p)) == 0 {
		return s
	}
	return components.State{Kind: "warn", Text: views.DiagnosisIn(v.Words).NoProvider}
}

// consumerOf returns a client with only the subscriptions of one connection.
func consumerOf(c *naming.ClientState) *ops.Process {
	var p ops.Process
	for _, x := range c.Subscribed {
		p.Services = append(p.Services, naming.ServiceUse{Key: x.Key, Subscribed: true, Clusters: x.Clusters})
	}
	return &p
}

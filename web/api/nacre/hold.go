package nacre

import (
	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/web/api/nacos"
)

type holdIn struct{}

type holdAnswer struct {
	Instances int      `json:"instances" doc:"silent instances that stay listed; 0 if there is no hold"`
	SinceMs   int64    `json:"sinceMs" doc:"start of the hold, or 0"`
	UntilMs   int64    `json:"untilMs" doc:"latest end of the hold, or 0"`
	Unreached []string `json:"unreached" doc:"nodes that did not respond, and may hold further instances"`
}

func (a servicesAPI) hold(c *fiber.Ctx, _ *holdIn) (*holdAnswer, error) {
	h, missing := a.Ops.Services.Hold(nacos.Context(c), a.Caller(c))
	out := &holdAnswer{h.Instances, h.SinceMs, h.UntilMs, []string{}}
	for _, m := range missing {
		out.Unreached = append(out.Unreached, m.Name)
	}
	return out, nil
}

type endHoldAnswer struct {
	Expired int `json:"expired" doc:"instances that were held; 0 if there was no hold"`
}

func (a servicesAPI) endHold(c *fiber.Ctx, _ *holdIn) (*endHoldAnswer, error) {
	expired, err := a.Ops.Services.EndHold(nacos.Context(c), a.Caller(c))
	if err != nil {
		return nil, err
	}
	return &endHoldAnswer{expired}, nil
}

package outcomeview

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/ops"
	views "github.com/nacre-server/nacre/views/outcome"
	"github.com/nacre-server/nacre/web/console/page"
)

const (
	// For freshTime after a change, and while it is broken, its line is refreshed every freshPace ms. Later, every calmPace.
	freshTime = 5 * time.Minute
	freshPace = "2000"
	calmPace  = "15000"
	// timeout is longer than the wait for a silent node. The rest of a page may not need the database.
	timeout = 4 * time.Second
	// setMark begins the ID of a line about a whole change set.
	setMark = "s"
)

// WithTimeout returns the context for reading outcomes.
func WithTimeout(r *page.Request) (context.Context, context.CancelFunc) {
	return r.WithTimeout(r.Ctx.UserContext(), timeout)
}

func unknown(n int) []ops.Outcome { return slices.Repeat([]ops.Outcome{{Phase: ops.PhaseUnknown}}, n) }

// OfChanges returns the outcomes of changes, whose lines stay up to date; see ops.Outcomes.Of. An empty change gets the zero
// model. If the database can't be read, they say that they are unknown.
func OfChanges(r *page.Request, changes [][]ops.Version) ([]views.Model, []ops.Outcome) {
	ctx, cancel := WithTimeout(r)
	defer cancel()
	list, err := r.Ops.Outcomes.Of(ctx, r.Caller(), changes)
	if err != nil {
		list = unknown(len(changes))
	}
	models := make([]views.Model, len(list))
	for i, files := range changes {
		if len(files) == 0 {
			continue
		}
		id := ""
		if files[0].NID != 0 {
			id = strconv.FormatInt(files[0].NID, 10)
		}
		if id != "" && len(files) > 1 {
			id = setMark + id
		}
		models[i] = live(r, &list[i], id)
	}
	return models, list
}

func live(r *page.Request, x *ops.Outcome, id string) views.Model {
	m := Describe(r, x)
	m.ID, m.PaceMs = id, calmPace
	if IsMoving(r, x) {
		m.PaceMs = freshPace
	}
	return m
}

// IsMoving reports whether an outcome is likely to change within seconds.
func IsMoving(r *page.Request, x *ops.Outcome) bool {
	isFresh := r.Now.Sub(time.UnixMilli(x.Last.AtMs)) < freshTime
	return isFresh && x.IsCurrent() || x.Failure != nil && x.Failure.EndMs == 0
}

// Refresh responds with the lines whose IDs are in the parameter "ids" or, with "long", the first at length.
func Refresh(r *page.Request) error {
	ids := strings.FieldsFunc(r.Ctx.Query("ids"), func(c rune) bool { return c == ',' })
	if len(ids) > ops.MaxOutcomes {
		return fault.New(fault.Invalid, "%d changes requested at once, the limit is %d", len(ids), ops.MaxOutcomes)
	}
	var models []views.Model
	for _, sets := range []bool{false, true} {
		some := slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return strings.HasPrefix(id, setMark) != sets })
		nids := make([]int64, len(some))
		for i, id := range some {
			nids[i], _ = strconv.ParseInt(strings.TrimPrefix(id, setMark), 10, 64) // 0 is an unknown change
		}
		list, err := r.Ops.Outcomes.OfIDs(r.Ctx.UserContext(), r.Caller(), nids, sets)
		if err != nil {
			return err
		}
		for i := range list {
			models = append(models, live(r, &list[i], some[i]))
		}
	}
	if r.Ctx.Query("long") != "" && models != nil {
		return r.RenderStatus(fiber.StatusOK, views.Live(models[0]))
	}
	return r.RenderStatus(fiber.StatusOK, views.Lines(models))
}

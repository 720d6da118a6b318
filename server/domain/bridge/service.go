package bridge

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"time"

	"github.com/nacre-server/nacre/server/base/advice"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/domain/bridge/bridgepb"
)

const (
	submitTimeout = 10 * time.Second
	commandRows   = 500

	maxBridges = 100
	maxRows    = 2_000_000
	maxRowSize = 32 << 10
)

var validID = regexp.MustCompile(`^[0-9a-z]{1,32}$`)

func sourceRow(id string) string { return id + " source" }

func everythingRow(id string) string { return id + " everything" }

func runRow(id string, instances bool) string { return fmt.Sprint(id, " run ", instances) }

func copyRow(id string, k apitypes.CopyKey) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q", []string{k.Kind, k.Namespace, k.Group, k.Name, k.Part}))
	return fmt.Sprintf("%s %x", id, sum[:16])
}

// Service reads and writes the rows of bridges. It is safe for concurrent use.
type Service struct {
	*State
	journal journal.Journal
}

// New returns a service with an empty state. Call Use before the first write.
func New() *Service { return &Service{State: NewState()} }

// Use sets the journal that receives commands.
func (s *Service) Use(j journal.Journal) { s.journal = j }

// Bridges returns all bridges by ID. Their sources must not be changed.
func (s *Service) Bridges() []apitypes.Bridge {
	all := []apitypes.Bridge{}
	for r := range s.Each {
		if r.Source != nil {
			all = append(all, apitypes.Bridge{ID: r.Bridge, Source: *r.Source, Runs: []apitypes.BridgeRun{}})
		}
	}
	for i := range all {
		b := &all[i]
		b.Everything = s.Get(everythingRow(b.ID)) != nil
		for _, instances := range []bool{false, true} {
			if r := s.Get(runRow(b.ID, instances)); r != nil {
				b.Runs = append(b.Runs, *r.Run)
			}
		}
	}
	slices.SortFunc(all, func(a, b apitypes.Bridge) int { return cmp.Compare(a.ID, b.ID) })
	return all
}

// Check returns a NotFound fault unless a bridge exists.
func (s *Service) Check(id string) error {
	if s.Get(sourceRow(id)) == nil {
		return fault.New(fault.NotFound, "bridge %.32q not found", id)
	}
	return nil
}

// Save creates or updates a bridge.
func (s *Service) Save(ctx context.Context, id string, source apitypes.BridgeSource) error {
	switch {
	case !validID.MatchString(id):
		return fault.New(fault.Invalid, "the ID of a bridge must have 1 to 32 digits and lower-case letters")
	case len(source.Addresses) == 0:
		return fault.New(fault.Invalid, "a bridge needs an address")
	case s.Check(id) != nil && len(s.Bridges()) >= maxBridges:
		return fault.New(fault.Limited, "limit of %d followed servers reached; remove some with `%s`", maxBridges, advice.New("migrate", "forget"))
	}
	return s.put(ctx, Row{Name: sourceRow(id), Bridge: id, Source: &source})
}

// Report stores the state of a running command.
func (s *Service) Report(ctx context.Context, id string, run apitypes.BridgeRun, nowMs int64) error {
	name := runRow(id, run.Instances)
	if err := s.saveUncopied(ctx, id, run.Uncopied); err != nil {
		return err
	}
	run.Uncopied = 0
	if run.Ended {
		return s.put(ctx, Row{Name: name})
	}
	run.WorkedMs = nowMs
	if before := s.Get(name); before != nil && run.Error != "" {
		run.WorkedMs = before.Run.WorkedMs
	}
	run.Error = fmt.Sprintf("%.500s", run.Error)
	return s.put(ctx, Row{Name: name, Bridge: id, Run: &run})
}

// uncopiedKey names the copy whose base is BridgeRun.Uncopied. Stored runs have no field for that count.
var uncopiedKey = apitypes.CopyKey{Kind: "uncopied"}

func (s *Service) saveUncopied(ctx context.Context, id string, count int) error {
	c := apitypes.Copy{Key: uncopiedKey}
	if count > 0 {
		c.Base = strconv.Itoa(count)
	}
	return s.SaveCopies(ctx, id, []apitypes.Copy{c})
}

// FollowEverything records that a bridge also follows canaries, accounts and persistent services.
func (s *Service) FollowEverything(ctx context.Context, id string) error {
	if s.Get(everythingRow(id)) != nil {
		return nil
	}
	return s.put(ctx, Row{Name: everythingRow(id), Bridge: id, Everything: true})
}

// Copies returns the copies of a bridge that match, in no particular order.
func (s *Service) Copies(id string, match func(apitypes.CopyKey) bool) []apitypes.Copy {
	all := []apitypes.Copy{}
	for r := range s.Each {
		if r.Bridge == id && r.Copy != nil && match(r.Copy.Key) {
			all = append(all, *r.Copy)
		}
	}
	return all
}

// Base returns the base of a copy, or "" if there is none.
func (s *Service) Base(id string, k apitypes.CopyKey) string {
	if r := s.Get(copyRow(id, k)); r != nil {
		return r.Copy.Base
	}
	return ""
}

// SaveCopies stores copies, and deletes those without a base.
func (s *Service) SaveCopies(ctx context.Context, id string, copies []apitypes.Copy) error {
	var rows []Row
	for _, c := range copies {
		switch before := s.Base(id, c.Key); {
		case c.Base == before:
		case c.Base == "":
			rows = append(rows, Row{Name: copyRow(id, c.Key)})
		case before == "" && s.Len() >= maxRows:
			return fault.New(fault.Limited, "limit of %d copies from Nacos reached", maxRows)
		default:
			rows = append(rows, Row{Name: copyRow(id, c.Key), Bridge: id, Copy: &c})
		}
	}
	return s.put(ctx, rows...)
}

// Forget deletes all rows of a bridge. Its source goes last, so that a failed call can be repeated.
func (s *Service) Forget(ctx context.Context, id string) error {
	var rows []Row
	for r := range s.Each {
		if r.Bridge == id && r.Source == nil {
			rows = append(rows, Row{Name: r.Name})
		}
	}
	return s.put(ctx, append(rows, Row{Name: sourceRow(id)})...)
}

// put stores rows, and deletes those that have only a name.
func (s *Service) put(ctx context.Context, rows ...Row) error {
	for part := range slices.Chunk(rows, commandRows) {
		m := &bridgepb.Put{}
		for _, r := range part {
			var body []byte
			if r.Bridge != "" {
				body, _ = json.Marshal(r) // has only numbers and texts
			}
			if len(body) > maxRowSize {
				return fault.New(fault.Invalid, "the record has %d bytes, at most %d are allowed", len(body), maxRowSize)
			}
			m.Rows = append(m.Rows, &bridgepb.Put_Row{Name: r.Name, Body: body})
		}
		if _, err := journal.SubmitMessage[Outcome](ctx, s.journal, submitTimeout, KindPut, m); err != nil {
			return err
		}
	}
	return nil
}

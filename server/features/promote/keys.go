package promote

import (
	"cmp"
	"context"
	"slices"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/content/format"
	"github.com/nacre-server/nacre/server/content/promotion"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/ops"
)

// KeyTable has the keys of one file in all its stages.
type KeyTable struct {
	Columns []KeyColumn
	// Rows has those that differ first.
	Rows []KeyRow
	// SinceMs is the time since which the history is complete.
	SinceMs int64
}

// Why the keys of a column are unknown.
const (
	ColumnWithoutKeys = "noKeys"
	ColumnSecret      = "secret"
)

// KeyColumn is one stage of a KeyTable.
type KeyColumn struct {
	ops.Counterpart
	// Problem is ColumnWithoutKeys, ColumnSecret or "".
	Problem string
}

// KeyRow is one key, with a cell for each column.
type KeyRow struct {
	ID, Key, Profile string
	// Differs ignores hidden parts, and the columns whose keys are unknown or whose file is missing.
	Differs bool
	Cells   []KeyCell
}

// KeyCell is a key in one stage.
type KeyCell struct {
	promotion.Value
	// Change has set the value. It is nil if it is unknown, and for hidden values, whose changes aren't followed.
	Change *ops.Version
	// State compares the previous stage with this one. It is "" if they agree.
	State  promotion.State
	Answer promotion.Answer

	mark string
}

// columnsOf returns the counterparts of a file or, if it has none, only the file.
func (o *Service) columnsOf(c ops.Caller, k config.Key) ([]ops.Counterpart, error) {
	it, err := o.ops.Configs.Get(c, k)
	if err != nil {
		return nil, err
	}
	if it.Published() == nil {
		return nil, config.NotFound(k)
	}
	if all := o.ops.Stages.Counterparts(c, k); all != nil {
		return all, nil
	}
	own := stages.Stage{Namespace: k.Namespace}
	return []ops.Counterpart{{StageInfo: ops.StageInfo{Stage: own, Name: o.ops.Stages.Name(own)}, Key: k, Config: it.Formal}}, nil
}

// Keys returns the keys of a file in the stages that the caller may view.
func (o *Service) Keys(ctx context.Context, c ops.Caller, k config.Key) (*KeyTable, error) {
	files, err := o.columnsOf(c, k)
	if err != nil {
		return nil, err
	}
	if err := o.compared.refresh(ctx, o.ops.Stages); err != nil {
		return nil, err
	}
	t := &KeyTable{SinceMs: o.ops.Configs.HistoryStartMs()}
	for _, file := range files {
		if file.Key == k {
			t.SinceMs = max(t.SinceMs, file.Config.CreatedMs)
		}
		t.Columns = append(t.Columns, KeyColumn{Counterpart: file})
	}
	rows := make(map[string]int)
	var parsed *format.Contents
	for column := range t.Columns {
		// Stages with equal texts share one parse. The parsed texts of other stages aren't kept, because they take much memory.
		if column == 0 || !files[column].Config.HasSameText(files[column-1].Config) {
			parsed = new(format.Contents)
		}
		if err := o.addColumn(ctx, c, t, rows, column, parsed); err != nil {
			return nil, err
		}
	}
	for column := range t.Columns {
		if err := o.addStates(ctx, c, t, rows, column); err != nil {
			return nil, err
		}
	}
	var different, same []KeyRow
	for _, row := range t.Rows {
		if row.Differs = t.differs(&row); row.Differs {
			different = append(different, row)
		} else {
			same = append(same, row)
		}
	}
	t.Rows = append(different, same...)
	return t, nil
}

func (column *KeyColumn) hasKeys() bool { return column.Config != nil && column.Problem == "" }

func (t *KeyTable) differs(row *KeyRow) bool {
	var marks []string
	for i, cell := range row.Cells {
		if t.Columns[i].hasKeys() {
			marks = append(marks, cell.mark)
		}
	}
	return len(slices.Compact(marks)) > 1
}

// addColumn fills in the cells of a column. `rows` has the index of each ID.
func (o *Service) addColumn(ctx context.Context, c ops.Caller, t *KeyTable, rows map[string]int, index int, parsed *format.Contents) error {
	column := &t.Columns[index]
	if !column.Config.IsReadable() {
		column.Problem = ColumnSecret
	}
	if !column.hasKeys() {
		return nil
	}
	listed, err := o.cellsOf(ctx, o.ops.Stages.Reader(c, column.Key), column.Config, parsed)
	if err != nil {
		return err
	}
	t.SinceMs = max(t.SinceMs, listed.cutMs)
	if !listed.hasKeys {
		column.Problem = ColumnWithoutKeys
	}
	changes := make([]ops.Version, len(listed.source))
	for i, v := range listed.source {
		changes[i] = c.Shown(v)
	}
	for _, cell := range listed.cells {
		if _, known := rows[cell.ID]; !known {
			rows[cell.ID] = len(t.Rows)
			t.Rows = append(t.Rows, KeyRow{ID: cell.ID, Key: cell.Key, Profile: cell.Profile, Cells: make([]KeyCell, len(t.Columns))})
		}
		out := KeyCell{Value: cell.Value, mark: cell.Mark}
		// The oldest known version may have inherited the value.
		change := &changes[cell.Version]
		if !cell.Hidden && change.AtMs != 0 && (cell.Version > 0 || change.Op == config.OpInsert) {
			out.Change = change
		}
		t.Rows[rows[cell.ID]].Cells[index] = out
	}
	return nil
}

// addStates compares a column with that of its previous stage.
func (o *Service) addStates(ctx context.Context, c ops.Caller, t *KeyTable, rows map[string]int, index int) error {
	column := &t.Columns[index]
	before := slices.IndexFunc(t.Columns, func(other KeyColumn) bool { return other.Stage == column.Previous })
	if before < 0 || !t.Columns[before].hasKeys() || column.Problem != "" {
		return nil
	}
	d, err := o.Compare(ctx, c, PendingQuery{From: column.Previous, To: column.Stage, Files: []config.Key{t.Columns[before].Key}})
	if err != nil || len(d.Files) == 0 || d.Files[0].TargetKey != column.Key {
		return err
	}
	for _, k := range d.Files[0].Keys {
		row, known := rows[cmp.Or(k.List, &k.Difference).ID]
		if !known {
			continue
		}
		// The cell of a list shows the first of its keys that is offered, or else its first key.
		if cell := &t.Rows[row].Cells[index]; cell.State == "" || cell.Answer == promotion.Leave && k.IsOpen() {
			cell.State, cell.Answer = k.State, k.Answer
		}
	}
	return nil
}

// CellEdit sets or removes a key in one column of a KeyTable.
type CellEdit struct {
	File      config.Key
	ID, Value string
	Remove    bool
}

// PlanCells returns the changes for edits in the KeyTable of k, one for each file. It writes nothing.
func (o *Service) PlanCells(c ops.Caller, k config.Key, edits []CellEdit) (changes []ops.Change, _ error) {
	files, err := o.columnsOf(c, k)
	if err != nil {
		return nil, err
	}
	files = slices.DeleteFunc(files, func(f ops.Counterpart) bool { return f.Config == nil || !f.Config.IsReadable() })
	byFile := make(map[config.Key][]promotion.Edit)
	for _, e := range edits {
		if !slices.ContainsFunc(files, func(f ops.Counterpart) bool { return f.Key == e.File }) {
			return nil, fault.New(fault.NotFound, "%s is no stage of %s whose keys can be edited", e.File, k.DataID)
		}
		byFile[e.File] = append(byFile[e.File], promotion.Edit{ID: e.ID, Value: e.Value, Remove: e.Remove})
	}
	var texts [][]byte
	for _, f := range files {
		texts = append(texts, f.Config.Content.Masked())
	}
	for i, f := range files {
		if byFile[f.Key] == nil {
			continue
		}
		ch := editOf(f.Config)
		ch.Content, err = promotion.Apply(stageType(f.Config), texts[i], texts, byFile[f.Key])
		if err != nil {
			return nil, fault.Wrap(fault.KindOf(err), err, "%s: %s", f.Key.DataID, fault.TextOf(err)).WithCode(fault.CodeOf(err))
		}
		changes = append(changes, ch)
	}
	return changes, nil
}

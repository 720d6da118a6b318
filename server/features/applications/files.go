package applications

import (
	"cmp"
	"maps"
	"slices"

	"github.com/nacre-server/nacre/server/base/apprecords"
	"github.com/nacre-server/nacre/server/base/stages"
	"github.com/nacre-server/nacre/server/domain/auth"
	"github.com/nacre-server/nacre/server/domain/config"
	"github.com/nacre-server/nacre/server/domain/config/search"
	"github.com/nacre-server/nacre/server/ops"
)

// FileTable has the configurations of an application, with their stages side by side.
type FileTable struct {
	// Stages has the columns of the table. Namespaces that are linked for promotion come first, in that order, such as
	// Test and then Production. The other namespaces follow. Such a namespace has several columns if its files are named
	// after stages, such as orders-test.yml and orders-prod.yml.
	Stages []ops.StageInfo
	// Rows has one row for each file. Rows[i][j] is that file in Stages[j], or nil if the stage lacks it.
	Rows [][]*ops.Config
	// OmittedStages is the number of stages that were left out, because the table has at most maxTableStages columns.
	OmittedStages int
}

// maxTableStages limits the columns of a FileTable.
const maxTableStages = 12

// FilesOf returns the published configurations of `app` that the caller may view, with their counterparts in other stages. A
// configuration is included if it names the application, if the application's clients used it when they were last counted, or if
// it is in `used`. If there are more than maxTableStages stages, the table keeps those around the namespace `near`.
func FilesOf(o *ops.Ops, c ops.Caller, app, near string, used []config.Key) FileTable {
	r := fileReader{o, c}
	own := r.filesByNamespace(slices.Concat(o.Configs.OfApp(c, "", app), o.Configs.LastUsedBy(c, app), used))
	var t FileTable
	t.Stages = r.stagesWith(own)
	if t.OmittedStages = max(len(t.Stages)-maxTableStages, 0); t.OmittedStages > 0 {
		at := slices.IndexFunc(t.Stages, func(s ops.StageInfo) bool { return s.Namespace == near })
		first := min(max(at-maxTableStages/2, 0), t.OmittedStages)
		t.Stages = t.Stages[first : first+maxTableStages]
	}
	candidates := r.filesByNamespace(r.likelyCounterparts(own, t.Stages))
	var rows [][]config.Key
	for column, s := range t.Stages {
		free := inStage(t.Stages, s.Stage, candidates[s.Namespace])
		free = r.fillColumn(t.Stages, rows, column, free)
		for _, k := range free {
			row := make([]config.Key, len(t.Stages))
			row[column] = k
			rows = append(rows, row)
		}
	}
	isOwn := func(k config.Key) bool {
		_, found := slices.BinarySearchFunc(own[k.Namespace], k, compareFiles)
		return found
	}
	for _, keys := range rows {
		if !slices.ContainsFunc(keys, isOwn) {
			continue
		}
		row := make([]*ops.Config, len(keys))
		for i, k := range keys {
			row[i] = o.Configs.Find(c, k).Published()
		}
		t.Rows = append(t.Rows, row)
	}
	return t
}

// fileReader builds the FileTable of one caller.
type fileReader struct {
	ops    *ops.Ops
	caller ops.Caller
}

func (r fileReader) named(s stages.Stage) stages.Named {
	return stages.Named{Stage: s, Name: r.ops.Namespaces.NameOf(s.Namespace), Production: r.ops.Namespaces.IsProduction(s.Namespace)}
}

func compareFiles(a, b config.Key) int {
	return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Group, b.Group), cmp.Compare(a.DataID, b.DataID))
}

// filesByNamespace groups `keys` by namespace, sorted and without duplicates. It keeps only published files that the caller may
// view, and omits the records that applications write themselves.
func (r fileReader) filesByNamespace(keys []config.Key) map[string][]config.Key {
	slices.SortFunc(keys, compareFiles)
	files := make(map[string][]config.Key)
	for _, k := range slices.Compact(keys) {
		if !apprecords.Is(k) && r.ops.Configs.Find(r.caller, k).Published() != nil {
			files[k.Namespace] = append(files[k.Namespace], k)
		}
	}
	return files
}

// stagesWith returns the columns of a FileTable: the stages that contain any of `files`, and the namespaces that are
// linked to them for promotion. `files` is grouped by namespace.
func (r fileReader) stagesWith(files map[string][]config.Key) (list []ops.StageInfo) {
	chains := r.ops.Stages.List(r.caller)
	listed := make(map[string]bool)
	for _, s := range chains {
		if listed[s.Namespace] || files[s.Namespace] == nil {
			continue
		}
		chain := ops.ChainOf(chains, s.Stage)
		for _, member := range chain {
			listed[member.Namespace] = len(chain) > 1
			if len(chain) > 1 && r.caller.MaySome(auth.View, auth.Resource{Namespace: member.Namespace, Kind: auth.Configs}) {
				list = append(list, member)
			}
		}
	}
	for _, namespace := range slices.Sorted(maps.Keys(files)) {
		if listed[namespace] {
			continue
		}
		within := r.ops.Stages.Among(r.caller, namespace, files[namespace])
		whole := stages.Stage{Namespace: namespace}
		if len(inStage(within, whole, files[namespace])) > 0 {
			list = append(list, ops.StageInfo{Stage: whole, Name: r.ops.Stages.Name(whole)})
		}
		list = append(list, within...)
	}
	return list
}

// inStage returns those of `files` that belong to the stage s, such as orders-prod.yml for the stage "prod". All files
// must be in the namespace of s. If s stands for the namespace itself, the result has the files whose names match no
// other stage in `all`, such as orders.yml.
func inStage(all []ops.StageInfo, s stages.Stage, files []config.Key) []config.Key {
	isShared := slices.ContainsFunc(all, func(other ops.StageInfo) bool { return other.Namespace == s.Namespace && other.Word != "" })
	if !isShared {
		return files
	}
	return slices.DeleteFunc(slices.Clone(files), func(k config.Key) bool {
		of := stages.Stage{Namespace: k.Namespace, Word: stages.WordOf(k)}
		if !slices.ContainsFunc(all, func(other ops.StageInfo) bool { return other.Stage == of }) {
			of.Word = ""
		}
		return of != s
	})
}

// likelyCounterparts returns the keys under which `files` may exist in the stages `in`: the same group and data ID in each stage,
// and the files that are named after the same application. Some of the keys may not exist.
func (r fileReader) likelyCounterparts(files map[string][]config.Key, in []ops.StageInfo) (keys []config.Key) {
	stems := make(map[string]bool)
	names := make(map[config.Key]bool)
	for _, list := range files {
		for _, k := range list {
			stems[search.Stem(k.DataID)] = true
			names[config.Key{Group: k.Group, DataID: k.DataID}] = true
		}
	}
	for k := range names {
		for _, s := range in {
			k.Namespace = s.Namespace
			keys = append(keys, k)
		}
	}
	for stem := range stems {
		keys = append(keys, r.ops.Configs.OfApp(r.caller, "", stem)...)
	}
	return keys
}

// fillColumn puts each of `files` into `column` of the row that has the file's counterpart in an earlier column. It tries the
// nearest column first, and returns the files for which it found no row.
func (r fileReader) fillColumn(all []ops.StageInfo, rows [][]config.Key, column int, files []config.Key) []config.Key {
	for earlier := column - 1; earlier >= 0 && len(files) > 0; earlier-- {
		rowOf := make(map[config.Key][]config.Key)
		var sources []config.Key
		for _, row := range rows {
			if row[earlier].DataID != "" && row[column].DataID == "" {
				rowOf[row[earlier]] = row
				sources = append(sources, row[earlier])
			}
		}
		from, to := all[earlier], all[column]
		// A file without a stage in its name, such as orders.yml, applies to all stages of its namespace. So it doesn't
		// share a row with orders-prod.yml.
		if from.Namespace == to.Namespace && from.Word == "" {
			continue
		}
		pairs := stages.Pairs(r.named(from.Stage), r.named(to.Stage), sources, files)
		files = nil
		for _, p := range pairs {
			if row := rowOf[p.Source]; row == nil {
				files = append(files, p.Target)
			} else if !p.Missing {
				row[column] = p.Target
			}
		}
	}
	return files
}

// Comparable returns the files in `column` that the caller can compare with the stage `to`: the table has the file's counterpart
// there, or the caller may view the file's group there. `to` must be one of t.Stages.
func (t FileTable) Comparable(c ops.Caller, column int, to stages.Stage) (keys []config.Key) {
	target := slices.IndexFunc(t.Stages, func(s ops.StageInfo) bool { return s.Stage == to })
	for _, row := range t.Rows {
		if row[column] == nil {
			continue
		}
		k := row[column].Key
		if row[target] != nil || c.May(auth.View, auth.Resource{Namespace: to.Namespace, Group: k.Group, Kind: auth.Configs}) {
			keys = append(keys, k)
		}
	}
	return keys
}

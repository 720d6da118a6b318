package ops

import (
	"context"

	"github.com/nacre-server/nacre/server/domain/config"
)

// maxTraced limits the history lookups for a change of many files. Each kind of lookup, such as the search for promotions,
// is made for at most this many of the files.
const maxTraced = 20

// changeFiles has the files of one change that the caller may view. An import can have thousands, so the files that
// can't affect its outcome are only counted.
type changeFiles struct {
	read []*fileTrace
	// unread has the files whose history readFiles didn't read, to save time. They haven't been changed again since, so
	// they affect the change's outcome only if clients use them.
	unread []*Version
}

// readFiles reads the history of the files of one change, to find the change's phase and the stages to which it was
// promoted. `versions` has the version that the change created in each file. For a large change, it saves work in two
// ways. Once the result is clear, it puts the versions that are still current into files.unread. Of the canaries and the
// replaced versions, it reads the first maxTraced and omits the others.
func (b *outcomeBatch) readFiles(ctx context.Context, versions []Version) (files changeFiles, _ error) {
	traced := 0
	isPublished, isPromoted := false, false
	for i := range versions {
		v := versions[i].stored()
		if !b.c.views(v.Key) {
			continue
		}
		hasReadEnough := len(files.read) >= maxTraced && isPublished && !isPromoted
		if v.GrayName != "" || !Configs(b.Outcomes).isLatest(&v) {
			traced++
			if traced > maxTraced {
				continue
			}
		} else if hasReadEnough && !isStaged(&v) {
			files.unread = append(files.unread, &versions[i])
			continue
		}
		f, err := b.trace(ctx, v)
		if err == nil && len(files.read) < maxTraced {
			err = b.addPromotions(ctx, f)
		}
		if err != nil {
			return files, err
		}
		files.read = append(files.read, f)
		isPublished = isPublished || f.phase == PhasePublished
		isPromoted = isPromoted || f.promoted != nil
	}
	return files, b.dropPartialPromotions(ctx, files.read)
}

// readUsedFiles reads the history of each file in files.unread that may have clients, and moves the file to files.read.
// b.effects, which says which files have clients, must already be set.
func (b *outcomeBatch) readUsedFiles(ctx context.Context, files *changeFiles) error {
	unused := files.unread[:0]
	for _, v := range files.unread {
		if !b.mayBeUsed(v.Key) {
			unused = append(unused, v)
			continue
		}
		f, err := b.trace(ctx, v.stored())
		if err != nil {
			return err
		}
		files.read = append(files.read, f)
	}
	files.unread = unused
	return nil
}

// mayBeUsed reports whether a file has or had clients, has a canary, or may have clients on a node that didn't respond.
func (b *outcomeBatch) mayBeUsed(k config.Key) bool {
	d, it := b.effects.Deliveries[k], b.d.Configs.Item(k)
	mayHaveClients := len(d.Versions) > 0 || len(d.Missing) > 0
	hadClients := d.Lost > 0 || d.LostEarlier > 0 || len(b.d.Timeline.Users(k)) > 0
	hasCanary := it != nil && len(it.Grays) > 0
	return mayHaveClients || hadClients || hasCanary
}

// keysOfChanges returns the configuration keys of all files in the changes, without duplicates.
func keysOfChanges(changes []changeFiles) []config.Key {
	size := 0
	for _, files := range changes {
		size += len(files.read) + len(files.unread)
	}
	keys, isListed := make([]config.Key, 0, size), make(map[config.Key]bool, size)
	add := func(k config.Key) {
		if !isListed[k] {
			isListed[k] = true
			keys = append(keys, k)
		}
	}
	for _, files := range changes {
		for _, f := range files.read {
			add(f.last.Key)
		}
		for _, v := range files.unread {
			add(v.Key)
		}
	}
	return keys
}

package consensus

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
)

// The parts of bbolt's file format that are needed to read it. Integers are in native byte order.
const (
	boltMagic       = 0xED0CDAED
	boltVersion     = 2
	boltBranch      = 0x01
	boltLeaf        = 0x02
	boltMeta        = 0x04
	boltBucketEntry = 0x01
	boltNoFreelist  = ^uint64(0)
	pageHeader      = 16
	branchElement   = 16
	leafElement     = 16
	bucketHeader    = 16
	maxDepth        = 32
)

var byteOrder = binary.NativeEndian

// logContents is the content that verify found in an intact file.
type logContents struct {
	tail   tail
	stable map[string][]byte
}

// verify reads and verifies a whole raft.db before bbolt maps it. It returns the content, or a *CorruptError if
// the file is damaged.
//
// bbolt itself can't do this. It verifies no values and hardly any pages, and a misplaced page crashes the
// process (panics in its own goroutines, SIGBUS in a truncated file). If the newer of its two meta pages is
// damaged, it silently falls back to the previous transaction and loses an acknowledged one. So verify parses
// every reachable page strictly, checks the checksum of every record, and compares the totals with the tail
// record.
//
// How crashes and damage are distinguished:
//
//   - A transaction writes only to pages that the previous transaction does not use, syncs, writes the older
//     of the two meta pages, and syncs again. Only then is it acknowledged. A crash before the meta page is
//     written leaves unreferenced pages, complete or torn, and the file is read as of the previous
//     transaction. Nothing acknowledged is lost.
//   - A meta page uses only its first 80 bytes. They are within one sector, which a disk writes completely
//     or not at all. So both meta pages are always valid and one transaction apart. An invalid meta page is
//     damage, and the file is refused: if it was the newer one, falling back to the older one would lose
//     acknowledged writes.
//   - The file is created under a temporary name and renamed when complete, so it is never incomplete.
//   - The file only grows, and it does so before a meta page needs the space. A file shorter than its meta
//     page states is damaged. Anything after the last used page is ignored.
//
// visit, if not nil, is called for every log record in order, with the entry's index and the record's size.
func verify(file string, r io.ReaderAt, size int64, visit func(index uint64, bytes int)) (logContents, error) {
	s := &fileScan{file: file, r: r, size: size, visit: visit}
	h, err := s.run()
	if err != nil {
		var c *CorruptError
		if !errors.As(err, &c) {
			err = fmt.Errorf("%s: %w", file, err)
		}
		return logContents{}, err
	}
	return h, nil
}

type fileScan struct {
	file     string
	r        io.ReaderAt
	size     int64
	visit    func(index uint64, bytes int)
	pageSize int64
	pages    uint64 // number of pages in use; their page numbers are lower than this
	seen     []uint64
	bufs     [maxDepth][]byte
	log      logScan
}

type logScan struct {
	tail        tail
	parts, part uint16
	kind        uint8
	term        uint64
}

type metaPage struct {
	pageSize uint32
	root     uint64
	freelist uint64
	pages    uint64
	tx       uint64
}

func (s *fileScan) damage(offset int64, format string, args ...any) error {
	return &CorruptError{File: s.file, Offset: offset, Detail: fmt.Sprintf(format, args...)}
}

func (s *fileScan) run() (logContents, error) {
	live, err := s.meta()
	if err != nil {
		return logContents{}, err
	}
	s.pages = live.pages
	s.seen = make([]uint64, live.pages/64+1)
	buckets := map[string]bucketAt{}
	err = s.tree(live.root, 0, nil, nil, boltBucketEntry, func(key, value []byte, at int64) error {
		b, err := s.bucket(value, at)
		buckets[string(key)] = b
		return err
	})
	if err != nil {
		return logContents{}, err
	}
	rootAt := int64(live.root) * s.pageSize
	for _, name := range [][]byte{logBucket, stableBucket, tailBucket} {
		if _, ok := buckets[string(name)]; !ok {
			return logContents{}, s.damage(rootAt, "part %q is missing", name)
		}
	}
	if len(buckets) != 3 {
		return logContents{}, s.damage(rootAt, "%d parts, expected 3", len(buckets))
	}
	var want *tail
	err = s.walk(buckets[string(tailBucket)], func(key, value []byte, at int64) error {
		t, err := parseTail(value)
		if err != nil || want != nil || !bytes.Equal(key, tailKey) {
			return s.damage(at, "tail record: %v", valueOrUnknown(err))
		}
		want = &t
		return nil
	})
	if err != nil {
		return logContents{}, err
	}
	if want == nil {
		return logContents{}, s.damage(rootAt, "the tail record is missing")
	}
	if want.tx != live.tx {
		return logContents{}, s.damage(rootAt, "the tail record is of transaction %d, the latest is %d", want.tx, live.tx)
	}
	if err := s.walk(buckets[string(logBucket)], s.record); err != nil {
		return logContents{}, err
	}
	if s.log.parts != 0 && s.log.part+1 != s.log.parts {
		return logContents{}, s.damage(rootAt, "entry %d ends after part %d of %d", s.log.tail.last, s.log.part+1, s.log.parts)
	}
	stable := map[string][]byte{}
	err = s.walk(buckets[string(stableBucket)], func(key, value []byte, at int64) error {
		v, crc, err := parseStable(key, value)
		if err != nil {
			return s.damage(at, "value %q: %v", key, err)
		}
		stable[string(key)] = bytes.Clone(v)
		s.log.tail.stable++
		s.log.tail.stableSum += uint64(crc)
		return nil
	})
	if err != nil {
		return logContents{}, err
	}
	s.log.tail.tx = live.tx
	if got := s.log.tail; got != *want {
		return logContents{}, s.damage(rootAt, "contains entries %d to %d in %d records of %d bytes (sum %x) and %d values (sum %x), "+
			"expected entries %d to %d in %d records of %d bytes (sum %x) and %d values (sum %x)",
			got.first, got.last, got.records, got.bytes, got.sum, got.stable, got.stableSum,
			want.first, want.last, want.records, want.bytes, want.sum, want.stable, want.stableSum)
	}
	return logContents{tail: *want, stable: stable}, nil
}

func valueOrUnknown(err error) error {
	if err == nil {
		return errors.New("unknown record")
	}
	return err
}

// meta reads both meta pages and returns the newer one.
func (s *fileScan) meta() (metaPage, error) {
	zero, err := s.metaAt(0, 0)
	if err != nil {
		return metaPage{}, err
	}
	s.pageSize = int64(zero.pageSize)
	one, err := s.metaAt(s.pageSize, 1)
	if err != nil {
		return metaPage{}, err
	}
	if one.pageSize != zero.pageSize {
		return metaPage{}, s.damage(s.pageSize, "meta pages with different page sizes: %d and %d bytes", zero.pageSize, one.pageSize)
	}
	live, at := zero, int64(0)
	if one.tx > zero.tx {
		live, at = one, s.pageSize
	}
	if zero.tx+one.tx+1 != 2*live.tx {
		return metaPage{}, s.damage(at, "meta pages of non-consecutive transactions: %d and %d", zero.tx, one.tx)
	}
	switch {
	case live.pages < 4 || live.pages > uint64(s.size/s.pageSize):
		return metaPage{}, s.damage(s.size, "truncated file: %d pages of %d bytes in use", live.pages, s.pageSize)
	case live.freelist != boltNoFreelist:
		return metaPage{}, s.damage(at, "the meta page refers to a freelist, which is never written")
	}
	return live, nil
}

func (s *fileScan) metaAt(offset int64, id uint64) (metaPage, error) {
	var b [80]byte
	if n, err := s.r.ReadAt(b[:], offset); n < len(b) {
		if err == io.EOF {
			return metaPage{}, s.damage(offset, "the file ends before meta page %d", id)
		}
		return metaPage{}, err
	}
	h := fnv.New64a()
	h.Write(b[16:72])
	switch {
	case byteOrder.Uint32(b[16:]) != boltMagic:
		return metaPage{}, s.damage(offset+16, "meta page %d has an invalid magic number", id)
	case byteOrder.Uint32(b[20:]) != boltVersion:
		return metaPage{}, s.damage(offset+20, "meta page %d has version %d, expected %d", id, byteOrder.Uint32(b[20:]), boltVersion)
	case byteOrder.Uint64(b[72:]) != h.Sum64():
		return metaPage{}, s.damage(offset, "meta page %d checksum mismatch", id)
	}
	m := metaPage{
		pageSize: byteOrder.Uint32(b[24:]),
		root:     byteOrder.Uint64(b[32:]),
		freelist: byteOrder.Uint64(b[48:]),
		pages:    byteOrder.Uint64(b[56:]),
		tx:       byteOrder.Uint64(b[64:]),
	}
	switch {
	case m.pageSize < 1024 || m.pageSize > 1<<20 || m.pageSize&(m.pageSize-1) != 0:
		return metaPage{}, s.damage(offset, "meta page %d has a page size of %d bytes", id, m.pageSize)
	case byteOrder.Uint64(b[:]) != id || byteOrder.Uint16(b[8:]) != boltMeta || m.tx%2 != id:
		return metaPage{}, s.damage(offset, "meta page %d is misplaced (number %d, transaction %d)", id, byteOrder.Uint64(b[:]), m.tx)
	}
	return m, nil
}

// page reads a page and its overflow pages into the buffer for the given tree depth. It also returns the page's
// offset.
func (s *fileScan) page(id uint64, depth int) ([]byte, int64, error) {
	at := int64(id) * s.pageSize
	switch {
	case id < 2 || id >= s.pages:
		return nil, 0, s.damage(0, "reference to page %d, but only pages 2 to %d are in use", id, s.pages-1)
	case depth >= maxDepth:
		return nil, 0, s.damage(at, "the tree is deeper than %d pages", maxDepth)
	}
	b, err := s.read(s.bufs[depth], at, 0, s.pageSize)
	if err != nil {
		return nil, 0, err
	}
	flags, overflow := byteOrder.Uint16(b[8:]), byteOrder.Uint32(b[12:])
	switch {
	case byteOrder.Uint64(b) != id:
		return nil, 0, s.damage(at, "page %d contains the number %d", id, byteOrder.Uint64(b))
	case flags != boltBranch && flags != boltLeaf:
		return nil, 0, s.damage(at, "page %d has the unknown type %#x", id, flags)
	case uint64(overflow) >= s.pages-id:
		return nil, 0, s.damage(at, "page %d continues for %d pages, beyond the last page %d", id, overflow, s.pages)
	}
	for n := id; n <= id+uint64(overflow); n++ {
		if s.seen[n/64]&(1<<(n%64)) != 0 {
			return nil, 0, s.damage(at, "page %d is used twice", n)
		}
		s.seen[n/64] |= 1 << (n % 64)
	}
	if overflow > 0 {
		if b, err = s.read(b, at, s.pageSize, (int64(overflow)+1)*s.pageSize); err != nil {
			return nil, 0, err
		}
	}
	s.bufs[depth] = b
	return b, at, nil
}

// read fills b[from:to] with the same range of a page. `at` is the file offset of the page.
func (s *fileScan) read(b []byte, at, from, to int64) ([]byte, error) {
	if int64(cap(b)) < to {
		b = append(make([]byte, 0, to), b[:min(int64(len(b)), from)]...)
	}
	b = b[:to]
	if n, err := s.r.ReadAt(b[from:], at+from); int64(n) < to-from {
		if err == io.EOF {
			return nil, s.damage(at+from+int64(n), "the file ends within a page in use")
		}
		return nil, fmt.Errorf("read at byte %d: %w", at+from+int64(n), err)
	}
	return b, nil
}

// tree walks the pages under root and calls the callback for every element, with the file offset of its value. Keys
// must be in the range [low, high), and every element must have exactly the given flags.
func (s *fileScan) tree(root uint64, depth int, low, high []byte, flags uint32, each func(key, value []byte, at int64) error) error {
	b, at, err := s.page(root, depth)
	if err != nil {
		return err
	}
	used, err := s.elements(b, at, low, high, func(key, value []byte, elem []byte, next func() []byte, off int64) error {
		if value == nil {
			child := byteOrder.Uint64(elem[8:])
			upper := next()
			if upper == nil {
				upper = high
			}
			return s.tree(child, depth+1, key, upper, flags, each)
		}
		if f := byteOrder.Uint32(elem); f != flags {
			return s.damage(at, "an element of page %d has flags %#x, expected %#x", root, f, flags)
		}
		return each(key, value, off)
	})
	if err != nil {
		return err
	}
	if need := (int64(used) + s.pageSize - 1) / s.pageSize * s.pageSize; need != int64(len(b)) {
		return s.damage(at, "page %d has %d bytes, but needs %d", root, len(b), need)
	}
	return nil
}

// elements parses the page b at file offset `at`, and returns how many bytes are in use. It calls the callback for
// every element. For a branch page, the value is nil, and the callback's `next` argument returns the following key.
func (s *fileScan) elements(b []byte, at int64, low, high []byte,
	each func(key, value, elem []byte, next func() []byte, off int64) error) (int, error) {
	leaf := byteOrder.Uint16(b[8:]) == boltLeaf
	count := int(byteOrder.Uint16(b[10:]))
	size := branchElement
	if leaf {
		size = leafElement
	}
	if count == 0 && !leaf {
		return 0, s.damage(at, "empty branch page")
	}
	pos := pageHeader + count*size
	if pos > len(b) {
		return 0, s.damage(at, "a page of %d bytes claims to have %d elements", len(b), count)
	}
	// keyAt returns the key and value of element i and the offset where they end. ok is false if they don't start
	// at pos.
	keyAt := func(i, pos int) (key, value []byte, end int, ok bool) {
		start := pageHeader + i*size
		elem := b[start : start+size]
		var from, klen, vlen uint64
		if leaf {
			from, klen, vlen = uint64(byteOrder.Uint32(elem[4:])), uint64(byteOrder.Uint32(elem[8:])), uint64(byteOrder.Uint32(elem[12:]))
		} else {
			from, klen = uint64(byteOrder.Uint32(elem)), uint64(byteOrder.Uint32(elem[4:]))
		}
		if uint64(start)+from != uint64(pos) || klen == 0 || klen+vlen > uint64(len(b)-pos) {
			return nil, nil, 0, false
		}
		end = pos + int(klen+vlen)
		key = b[pos : pos+int(klen)]
		if leaf {
			value = b[pos+int(klen) : end : end]
		}
		return key, value, end, true
	}
	previous := low
	for i := range count {
		key, value, end, ok := keyAt(i, pos)
		if !ok {
			return 0, s.damage(at+int64(pageHeader+i*size), "misplaced element %d in a page", i)
		}
		if c := bytes.Compare(previous, key); c > 0 || c == 0 && i > 0 || high != nil && bytes.Compare(key, high) >= 0 {
			return 0, s.damage(at+int64(pos), "key of element %d in a page is out of order", i)
		}
		next := func() []byte {
			if i+1 == count {
				return nil
			}
			if k, _, _, ok := keyAt(i+1, end); ok {
				return k
			}
			return []byte{} // next element is invalid; an empty limit rejects the child
		}
		start := pageHeader + i*size
		if err := each(key, value, b[start:start+size], next, at+int64(pos+len(key))); err != nil {
			return 0, err
		}
		previous, pos = key, end
	}
	return pos, nil
}

// bucketAt is a bucket: either the root page of its tree, or its only page, stored inline in the parent.
type bucketAt struct {
	root   uint64
	inline []byte
	at     int64
}

func (s *fileScan) bucket(value []byte, at int64) (bucketAt, error) {
	if len(value) < bucketHeader {
		return bucketAt{}, s.damage(at, "truncated part header")
	}
	b := bucketAt{root: byteOrder.Uint64(value), at: at + bucketHeader}
	if b.root != 0 {
		if len(value) != bucketHeader {
			return bucketAt{}, s.damage(at, "part header has %d bytes, expected %d", len(value), bucketHeader)
		}
		return b, nil
	}
	page := value[bucketHeader:]
	if len(page) < pageHeader || byteOrder.Uint64(page) != 0 || byteOrder.Uint16(page[8:]) != boltLeaf || byteOrder.Uint32(page[12:]) != 0 {
		return bucketAt{}, s.damage(at, "invalid nested page")
	}
	b.inline = bytes.Clone(page)
	return b, nil
}

// walk calls the callback for every element of b in key order.
func (s *fileScan) walk(b bucketAt, each func(key, value []byte, at int64) error) error {
	if b.root != 0 {
		return s.tree(b.root, 0, nil, nil, 0, each)
	}
	used, err := s.elements(b.inline, b.at, nil, nil, func(key, value, elem []byte, _ func() []byte, off int64) error {
		if f := byteOrder.Uint32(elem); f != 0 {
			return s.damage(b.at, "an element has flags %#x", f)
		}
		return each(key, value, off)
	})
	if err == nil && used != len(b.inline) {
		err = s.damage(b.at, "a nested page has %d bytes, but needs %d", len(b.inline), used)
	}
	return err
}

// record verifies that a log record follows the previous one.
func (s *fileScan) record(key, value []byte, at int64) error {
	r, err := parseRecord(key, value)
	if err != nil {
		return s.damage(at, "%v", err)
	}
	l := &s.log
	switch {
	case r.parts == 0 || r.part >= r.parts:
		return s.damage(at, "entry %d has part %d of %d", r.index, r.part+1, r.parts)
	case l.parts != 0 && l.part+1 < l.parts: // within an entry
		if r.index != l.tail.last || r.part != l.part+1 || r.parts != l.parts || r.term != l.term || r.kind != l.kind {
			return s.damage(at, "part %d of entry %d is followed by part %d of entry %d", l.part+1, l.tail.last, r.part+1, r.index)
		}
	case r.part != 0 || r.index == 0 || l.parts != 0 && r.index != l.tail.last+1:
		return s.damage(at, "entry %d is followed by part %d of entry %d", l.tail.last, r.part+1, r.index)
	case r.term < l.term:
		return s.damage(at, "entry %d is of term %d, the one before of term %d", r.index, r.term, l.term)
	}
	if l.parts == 0 {
		l.tail.first = r.index
	}
	l.tail.last, l.part, l.parts, l.term, l.kind = r.index, r.part, r.parts, r.term, r.kind
	l.tail.records++
	l.tail.bytes += uint64(len(value))
	l.tail.sum += uint64(binary.LittleEndian.Uint32(value[4:]))
	if s.visit != nil {
		s.visit(r.index, len(value))
	}
	return nil
}

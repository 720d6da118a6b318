package backup

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"encoding/binary"
	"encoding/gob"
	"io"
	"os"
	"slices"

	"github.com/klauspost/compress/s2"

	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/platform"
)

// scratch is an encrypted temporary file of blocks. It has no name and its key is only in memory, so a crash leaves
// nothing. Only closing its file is safe for concurrent use.
type scratch struct {
	file    *os.File
	key     cipher.Block
	size    int64
	encoded bytes.Buffer // reused by store and load, like `packed`
	packed  []byte
}

// block is a part of a scratch file.
type block struct{ offset, size int64 }

func scratchFault(err error) error {
	return fault.Wrap(fault.Limited, err, "store the backup in the data folder: %v", err)
}

func newScratch(dir string) (*scratch, error) {
	secret := make([]byte, 32)
	_, _ = rand.Read(secret) // never fails
	key, err := aes.NewCipher(secret)
	if err != nil {
		return nil, err
	}
	f, err := platform.CreateScratch(dir, ".nacre-restore-")
	if err != nil {
		return nil, scratchFault(err)
	}
	return &scratch{file: f, key: key}, nil
}

func (s *scratch) stream(b block) cipher.Stream {
	iv := make([]byte, aes.BlockSize)
	binary.BigEndian.PutUint64(iv, uint64(b.offset))
	return cipher.NewCTR(s.key, iv)
}

// add appends a block, and overwrites data.
func (s *scratch) add(data []byte) (block, error) {
	b := block{s.size, int64(len(data))}
	s.size += b.size
	s.stream(b).XORKeyStream(data, data)
	if _, err := s.file.WriteAt(data, b.offset); err != nil {
		return b, scratchFault(err)
	}
	return b, nil
}

func (s *scratch) open(b block) io.Reader {
	return cipher.StreamReader{S: s.stream(b), R: io.NewSectionReader(s.file, b.offset, b.size)}
}

// store appends a value as a compressed block.
func (s *scratch) store(v any) (block, error) {
	s.encoded.Reset()
	if err := gob.NewEncoder(&s.encoded).Encode(v); err != nil {
		return block{}, err
	}
	s.packed = s2.Encode(s.packed[:cap(s.packed)], s.encoded.Bytes()) //lint:ignore SA1019 a temporary file needs no further library
	return s.add(s.packed)
}

// load is the inverse of store.
func (s *scratch) load(b block, v any) error {
	s.packed = slices.Grow(s.packed[:0], int(b.size))[:b.size]
	if _, err := io.ReadFull(s.open(b), s.packed); err != nil {
		return err
	}
	s.encoded.Reset()
	encoded, err := s2.Decode(s.encoded.AvailableBuffer(), s.packed)
	if err != nil {
		return err
	}
	return gob.NewDecoder(bytes.NewReader(encoded)).Decode(v)
}

// blockStream is a sequence of bytes in a scratch file. It can be read once per value.
type blockStream struct {
	*scratch
	blocks  []block
	length  int64
	read    int64
	current io.Reader
}

// Write implements io.Writer.
func (s *blockStream) Write(data []byte) (int, error) {
	b, err := s.add(slices.Clone(data))
	if err != nil {
		return 0, err
	}
	s.blocks = append(s.blocks, b)
	s.length += b.size
	return len(data), nil
}

// Read implements io.Reader.
func (s *blockStream) Read(data []byte) (int, error) {
	for len(s.blocks) > 0 {
		if s.current == nil {
			s.current = s.open(s.blocks[0])
		}
		n, err := s.current.Read(data)
		s.read += int64(n)
		if err != io.EOF {
			return n, err
		}
		s.current = nil
		s.blocks = s.blocks[1:]
		if n > 0 {
			return n, nil
		}
	}
	return 0, io.EOF
}

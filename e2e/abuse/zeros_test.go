package abuse

import (
	"archive/zip"
	"bytes"
	"compress/flate"
	"compress/gzip"
	"encoding/binary"
	"hash/crc32"
	"io"
	"io/fs"
	"slices"
	"testing"
)

// deflated returns the DEFLATE encoding and the CRC of `before`, followed by size zero bytes, followed by `after`.
// It compresses one MiB of zeros and repeats the result, as compressing all of them takes seconds.
func deflated(before string, size int64, after string) (packed []byte, crc uint32) {
	var b bytes.Buffer
	w, _ := flate.NewWriter(&b, flate.BestSpeed)
	// blocks refer to no earlier data, so they can be concatenated.
	blocks := func(data []byte, end func() error) []byte {
		b.Reset()
		w.Reset(&b)
		_, _ = w.Write(data)
		_ = end()
		return bytes.Clone(b.Bytes())
	}
	packed, crc = blocks([]byte(before), w.Flush), crc32.ChecksumIEEE([]byte(before))
	zeros := make([]byte, min(size, 1<<20))
	for repeated := blocks(zeros, w.Flush); size >= 1<<20; size -= 1 << 20 {
		packed, crc = append(packed, repeated...), crc32.Update(crc, crc32.IEEETable, zeros)
	}
	rest := slices.Concat(zeros[:size], []byte(after))
	return append(packed, blocks(rest, w.Close)...), crc32.Update(crc, crc32.IEEETable, rest)
}

// gzipped is like deflated, but returns a gzip file.
func gzipped(before string, size int64, after string) []byte {
	const header = "\x1f\x8b\x08\x00\x00\x00\x00\x00\x00\xff"
	packed, crc := deflated(before, size, after)
	file := binary.LittleEndian.AppendUint32(append([]byte(header), packed...), crc)
	return binary.LittleEndian.AppendUint32(file, uint32(int64(len(before)+len(after))+size))
}

// A server would also reject an invalid file, but for another reason than the tests intend.
func TestGeneratedFilesAreValid(t *testing.T) {
	const size = 2<<20 + 5
	want := "a" + string(make([]byte, size))
	gz, err := gzip.NewReader(bytes.NewReader(gzipped("a", size, "z")))
	if err != nil {
		t.Fatal(err)
	}
	if got, err := io.ReadAll(gz); err != nil || string(got) != want+"z" {
		t.Errorf("gzip: %d bytes, %v", len(got), err)
	}
	archive := zipOf(entry{name: "large", text: "a", size: size}, entry{name: "empty"})
	z, err := zip.NewReader(bytes.NewReader(archive), int64(len(archive)))
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{"large": want, "empty": ""} {
		if got, err := fs.ReadFile(z, name); err != nil || string(got) != want {
			t.Errorf("ZIP entry %s: %d bytes, %v", name, len(got), err)
		}
	}
}

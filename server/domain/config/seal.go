package config

import (
	"context"
	"errors"
	"hash/crc32"
	"time"

	"github.com/nacre-server/nacre/server/base/clock"
	"github.com/nacre-server/nacre/server/base/fault"
	"github.com/nacre-server/nacre/server/base/journal"
	"github.com/nacre-server/nacre/server/base/secret"
	"github.com/nacre-server/nacre/server/domain/config/aescipher"
	"github.com/nacre-server/nacre/server/domain/config/configpb"
)

// If a master key is configured, contents are stored encrypted. A row then has two forms.
//
// In the stored form, Content is the ciphertext, and EncryptedDataKey is the name of the data key followed by the
// client's data key, if any. Commands use this form. With MySQL, the State that decides commands also uses it: that
// State has no keyring, because decisions don't need the plaintext.
//
// In the in-memory form, Content is the plaintext, EncryptedDataKey is only the client's key, and Sealing holds the
// data key.

// Contents for the aes plugin of Nacos clients are also plaintext in memory. They are stored in the plugin's
// encrypted form, and clients with the plugin receive that form. MD5 is the digest of the encrypted text.

// Sealing describes how an in-memory content is encrypted in storage. The zero value means unencrypted.
type Sealing struct {
	Key *secret.DataKey
	// Plugin means that the stored content is encrypted for the aes plugin, with the key in EncryptedDataKey.
	Plugin bool
	// Sum is the CRC-32 of the stored text. Scans use it to detect changes by other programs.
	Sum uint32
}

// open converts a content from its stored form to its in-memory form. ok is false if no conversion is needed.
func open(keys *secret.Keyring, dataID, column string, content []byte) (clear []byte, clientKey string, how Sealing, ok bool, err error) {
	if keys == nil {
		return nil, "", how, false, nil
	}
	name, clientKey := secret.Split(column)
	clear = content
	if name != "" {
		key, err := keys.DataKey(name)
		if err != nil {
			return nil, "", how, false, err
		}
		switch clear, err = key.Open(content); {
		case errors.Is(err, secret.ErrClear):
			clear = content
		case err != nil:
			return nil, "", how, false, err
		default:
			how.Key = key
		}
	}
	if clientKey != "" && aescipher.Applies(dataID) {
		if text, ok := aescipher.Decrypt(clientKey, clear); ok {
			clear, how.Plugin = text, true
		}
	}
	if how == (Sealing{}) {
		return clear, clientKey, how, name != "", nil
	}
	how.Sum = crc32.ChecksumIEEE(content)
	return clear, clientKey, how, true, nil
}

// Delivered returns the content as clients with Nacos' encryption plugins receive it. clientKey is the content's
// EncryptedDataKey.
func (s Sealing) Delivered(clientKey string, content []byte) []byte {
	if s.Plugin {
		if text, ok := aescipher.Encrypt(clientKey, content); ok {
			return text
		}
	}
	return content
}

// seal converts a content to its stored form.
func (s Sealing) seal(clientKey string, content []byte) (column string, stored []byte) {
	content = s.Delivered(clientKey, content)
	if s.Key == nil {
		return clientKey, content
	}
	return s.Key.Name() + clientKey, s.Key.Seal(content)
}

// Opaque reports whether only clients can decrypt the content.
func (e *Entry) Opaque() bool { return e.EncryptedDataKey != "" && !e.Sealing.Plugin }

// Opaque reports whether only clients can decrypt the content.
func (g *Gray) Opaque() bool { return g.EncryptedDataKey != "" && !g.Sealing.Plugin }

// Digest returns the MD5 of Content. It differs from the field MD5 if the content is encrypted for clients.
func (e *Entry) Digest() string {
	if e.Sealing.Plugin {
		return MD5(e.Content)
	}
	return e.MD5
}

// Digest returns the MD5 of Content. It differs from the field MD5 if the content is encrypted for clients.
func (g *Gray) Digest() string {
	if g.Sealing.Plugin {
		return MD5(g.Content)
	}
	return g.MD5
}

// forPlugin encrypts the content of a request for the aes plugin of Nacos clients, if the dataId has the plugin's
// prefix and the client has not already encrypted the content. It reuses the previous key, so that the same content
// gives the same ciphertext.
func (d *PublishRequest) forPlugin(current *Item) (clientKey string, content []byte) {
	clientKey = d.EncryptedDataKey
	if !aescipher.Applies(d.Key.DataID) {
		return clientKey, d.Content
	}
	if clientKey == "" && current.hasFormal() && current.Formal.Sealing.Plugin {
		clientKey = current.Formal.EncryptedDataKey
	}
	if clientKey == "" {
		clientKey = aescipher.NewKey()
	}
	if _, done := aescipher.Decrypt(clientKey, d.Content); done {
		return clientKey, d.Content
	}
	if text, ok := aescipher.Encrypt(clientKey, d.Content); ok {
		return clientKey, text
	}
	return clientKey, d.Content // the key belongs to another plugin
}

// opened returns e in its in-memory form, with the content decrypted.
func (e *Entry) opened(keys *secret.Keyring) (*Entry, error) {
	content, clientKey, how, ok, err := open(keys, e.Key.DataID, e.EncryptedDataKey, e.Content)
	if !ok {
		return e, err
	}
	n := *e
	n.Content, n.EncryptedDataKey, n.Sealing = content, clientKey, how
	return &n, nil
}

// Stored returns e as databases store it: encrypted, if a master key is configured. e may be nil.
func (e *Entry) Stored() *Entry {
	if e == nil || e.Sealing == (Sealing{}) {
		return e
	}
	n := *e
	n.EncryptedDataKey, n.Content = e.Sealing.seal(e.EncryptedDataKey, e.Content)
	n.Sealing = Sealing{}
	return &n
}

// opened returns g in its in-memory form, with the content decrypted.
func (g *Gray) opened(keys *secret.Keyring) (*Gray, error) {
	content, clientKey, how, ok, err := open(keys, g.Key.DataID, g.EncryptedDataKey, g.Content)
	if !ok {
		return g, err
	}
	n := *g
	n.Content, n.EncryptedDataKey, n.Sealing = content, clientKey, how
	return &n, nil
}

// Stored returns g as databases store it: encrypted, if a master key is configured. g may be nil.
func (g *Gray) Stored() *Gray {
	if g == nil || g.Sealing == (Sealing{}) {
		return g
	}
	n := *g
	n.EncryptedDataKey, n.Content = g.Sealing.seal(g.EncryptedDataKey, g.Content)
	n.Sealing = Sealing{}
	return &n
}

// open converts a history row, which was read from the database, to its decrypted form. The row may have no
// content. h may be nil.
func (h *History) open(keys *secret.Keyring) error {
	if h == nil {
		return nil
	}
	how, err := h.decrypt(keys)
	if len(h.Content) > 0 && !secret.IsSealed(h.EncryptedDataKey) { // another program may have stored a wrong MD5
		h.MD5 = MD5(how.Delivered(h.EncryptedDataKey, h.Content))
	}
	return err
}

// decrypt is like open, but keeps the stored MD5.
func (h *History) decrypt(keys *secret.Keyring) (Sealing, error) {
	if h.Content == nil {
		_, h.EncryptedDataKey = secret.Split(h.EncryptedDataKey)
		return Sealing{}, nil
	}
	content, clientKey, how, ok, err := open(keys, h.Key.DataID, h.EncryptedDataKey, h.Content)
	if ok {
		h.Content, h.EncryptedDataKey = content, clientKey
	}
	return how, err
}

// Stored returns h as databases store it: encrypted, if a master key is configured.
func (h *History) Stored() *History {
	if h.Sealing == (Sealing{}) {
		return h
	}
	n := *h
	n.EncryptedDataKey, n.Content = h.Sealing.seal(h.EncryptedDataKey, h.Content)
	n.Sealing = Sealing{}
	return &n
}

// StoredKey returns the value of the column encrypted_data_key.
func (s Sealing) StoredKey(clientKey string) string { return s.Key.Name() + clientKey }

// StoredSum returns the CRC-32 of the stored form of content.
func (s Sealing) StoredSum(content []byte) uint32 {
	if s != (Sealing{}) {
		return s.Sum
	}
	return crc32.ChecksumIEEE(content)
}

// contentSize returns the length of the plaintext in a row that a State holds.
func contentSize(column string, content []byte) int {
	return int(secret.Size(column, int64(len(content))))
}

// openEntry converts a decided entry to its in-memory form. An error stops the node, because its in-memory state
// would be wrong.
func (d *decision) openEntry(e *Entry) *Entry {
	n, err := e.opened(d.keys)
	if err != nil && d.err == nil {
		d.err = err
	}
	return n
}

func (d *decision) openGray(g *Gray) *Gray {
	n, err := g.opened(d.keys)
	if err != nil && d.err == nil {
		d.err = err
	}
	return n
}

// openRow converts a stored row to its in-memory form. A row that can't be decrypted is reported and left
// unchanged.
func (s *State) openRow(c journal.Change) journal.Change {
	if s.keys == nil {
		return c
	}
	var err error
	var k Key
	sealed := false
	switch of := c.(type) {
	case EntryChange:
		if of.After != nil {
			k, sealed = of.After.Key, secret.IsSealed(of.After.EncryptedDataKey)
			of.After, err = of.After.opened(s.keys)
			if e := of.After; sealed && err == nil { // the storage can't check this MD5
				e.MD5 = MD5(e.Sealing.Delivered(e.EncryptedDataKey, e.Content))
			}
			c = of
		}
	case GrayChange:
		if of.After != nil {
			k, sealed = of.After.Key, secret.IsSealed(of.After.EncryptedDataKey)
			of.After, err = of.After.opened(s.keys)
			if g := of.After; sealed && err == nil {
				g.MD5 = MD5(g.Sealing.Delivered(g.EncryptedDataKey, g.Content))
			}
			c = of
		}
	}
	if sealed {
		s.locked.count(k, err)
	}
	if err != nil && s.keys.Damaged != nil && s.locked.n <= maxLockedLogged {
		s.keys.Damaged(k.String(), err)
	}
	return c
}

// maxLockedLogged limits how many rows are reported for having a missing key.
const maxLockedLogged = 100

// lockedRows counts encrypted rows. `n` counts rows whose root key is missing, and `opened` counts rows whose root
// key is known.
type lockedRows struct {
	n, opened int
	first     Key
}

func (l *lockedRows) count(k Key, err error) {
	switch {
	case fault.CodeOf(err) == secret.CodeKeyMissing:
		if l.n++; l.n == 1 {
			l.first = k
		}
	case err == nil:
		l.opened++
	}
}

// CheckKeys returns an Invalid fault (secret.CodeKeyMissing) if encrypted contents were loaded but none of their
// root keys is in the database. This means that the database was restored without the root key table.
func (s *State) CheckKeys() error {
	if s.locked.n == 0 || s.locked.opened > 0 {
		return nil
	}
	return fault.New(fault.Invalid, "%d configurations, such as %s, are encrypted with keys that are missing in the table nacre_root_key; "+
		"restore this table from the same backup as the table config_info, and start the server again", s.locked.n, s.locked.first).WithCode(secret.CodeKeyMissing)
}

// dataKey returns a data key of the item's contents that no rotation has retired, nil if there is none. i may be nil.
func (i *Item) dataKey(keys *secret.Keyring) *secret.DataKey {
	if i.hasFormal() && keys.Current(i.Formal.Sealing.Key) {
		return i.Formal.Sealing.Key
	}
	if i != nil {
		for _, g := range i.Grays {
			if keys.Current(g.Sealing.Key) {
				return g.Sealing.Key
			}
		}
	}
	return nil
}

// sealer encrypts the contents of one command. Contents of the same configuration get the same data key.
type sealer struct {
	*Service
	keys map[Key]*secret.DataKey
}

func (s *Service) sealer() *sealer { return &sealer{s, make(map[Key]*secret.DataKey, 1)} }

// seal converts a content of the configuration k to its stored form. If the content must stay unencrypted, it
// returns clientKey and content unchanged.
func (s *sealer) seal(ctx context.Context, k Key, clientKey string, content []byte) (column string, stored []byte, err error) {
	if len(clientKey) > secret.MaxClientKey {
		return clientKey, content, nil
	}
	key, known := s.keys[k]
	if !known {
		if key = s.state.Get(k).dataKey(s.state.keys); key == nil {
			if key, err = s.state.keys.NewDataKey(ctx); err != nil {
				return "", nil, err
			}
		}
		s.keys[k] = key
	}
	if key == nil {
		return clientKey, content, nil
	}
	column, stored = Sealing{Key: key}.seal(clientKey, content)
	return column, stored, nil
}

// adopted encrypts the content of an imported row.
func (s *sealer) adopted(ctx context.Context, row *configpb.Adopt_Row) (err error) {
	if c := row.GetContent(); c != nil {
		return s.publish(ctx, c.Publish)
	}
	if h := row.GetPast(); h != nil {
		h.EncryptedDataKey, h.Content, err = s.seal(ctx, keyOf(h.Key), h.EncryptedDataKey, h.Content)
	}
	return err
}

// publish encrypts the content of a publish command.
func (s *sealer) publish(ctx context.Context, p *configpb.Publish) (err error) {
	p.Attributes.EncryptedDataKey, p.Content, err = s.seal(ctx, keyOf(p.Key), p.Attributes.EncryptedDataKey, p.Content)
	return err
}

// sealBytes limits the total size of the contents that one command encrypts.
const sealBytes = 1 << 20

// seal replaces unencrypted contents with encrypted ones. It skips contents that have changed since the command was
// created, because the publish that changed them also encrypted them.
func (d *decision) seal(m *configpb.Seal) (out Outcome) {
	for _, c := range m.Contents {
		k := keyOf(c.Key)
		it := d.Get(k)
		if g := it.Gray(c.GrayName); g != nil && g.Revision == c.Revision && g.Sealing.Key == nil && !secret.IsSealed(g.EncryptedDataKey) {
			n := *g
			n.Content, n.EncryptedDataKey, n.Sealing = c.Content, c.EncryptedDataKey, Sealing{}
			after := d.openGray(&n)
			d.set(k, withGray(it, after))
			d.changes = append(d.changes, GrayChange{Before: g, After: after})
		}
		if c.GrayName != "" || !it.hasFormal() {
			continue
		}
		if e := it.Formal; e.Revision == c.Revision && e.Sealing.Key == nil && !secret.IsSealed(e.EncryptedDataKey) {
			n := *e
			n.Content, n.EncryptedDataKey, n.Sealing = c.Content, c.EncryptedDataKey, Sealing{}
			after := d.openEntry(&n)
			d.set(k, &Item{Formal: after, Grays: it.Grays})
			d.changes = append(d.changes, EntryChange{Before: e, After: after})
		}
	}
	for _, p := range m.History {
		h := pastHistory(p.Row)
		h.NID, h.ConfigID = p.Nid, p.ConfigId
		d.changes = append(d.changes, HistorySealed{Row: h})
	}
	return Outcome{Revision: d.Revision()}
}

// SealStored encrypts all current contents that are still unencrypted, and the history rows after the given NID. It
// returns the NID up to which the history is now encrypted. It does nothing if encryption is off.
func (s *Service) SealStored(ctx context.Context, history int64) (upTo int64, err error) {
	if err := s.sealContents(ctx); err != nil {
		return history, err
	}
	for {
		rows, next, err := s.stored.HistoryInClear(ctx, history)
		if err != nil || len(rows) == 0 {
			return max(history, next), err
		}
		seal, m := s.sealer(), &configpb.Seal{}
		for _, h := range rows {
			p := &configpb.Seal_Past{Nid: h.NID, ConfigId: h.ConfigID, Row: historyPB(h)}
			p.Row.ExtInfo = h.ExtInfo // the row is not imported, so it gets no mark
			if p.Row.EncryptedDataKey, p.Row.Content, err = seal.seal(ctx, h.Key, h.EncryptedDataKey, h.Content); err != nil {
				return history, err
			}
			if secret.IsSealed(p.Row.EncryptedDataKey) {
				m.History = append(m.History, p)
			}
		}
		if len(m.History) > 0 {
			if _, err := s.submitSeal(ctx, m); err != nil {
				return history, err
			}
		}
		history = next
	}
}

// sealContents encrypts the current contents that are stored unencrypted.
func (s *Service) sealContents(ctx context.Context) error {
	m, size, seal := &configpb.Seal{}, 0, s.sealer()
	flush := func() (err error) {
		if len(m.Contents) > 0 {
			_, err = s.submitSeal(ctx, m)
		}
		m, size = &configpb.Seal{}, 0
		return err
	}
	add := func(k Key, gray string, revision uint64, clientKey string, content []byte) error {
		if secret.IsSealed(clientKey) {
			return nil // already encrypted, with a key that this node can't use
		}
		column, stored, err := seal.seal(ctx, k, clientKey, content)
		if err != nil || !secret.IsSealed(column) {
			return err
		}
		m.Contents = append(m.Contents, &configpb.Seal_Content{Key: keyPB(k), GrayName: gray, Revision: revision, Content: stored, EncryptedDataKey: column})
		if size += len(stored) + 256; size < sealBytes {
			return nil
		}
		return flush()
	}
	var err error
	s.state.Each(func(k Key, it *Item) bool {
		if e := it.Formal; e != nil && e.Sealing.Key == nil {
			stored := e.Stored()
			err = add(k, "", e.Revision, stored.EncryptedDataKey, stored.Content)
		}
		for _, g := range it.Grays {
			if err == nil && g.Sealing.Key == nil {
				stored := g.Stored()
				err = add(k, g.Name, g.Revision, stored.EncryptedDataKey, stored.Content)
			}
		}
		return err == nil && ctx.Err() == nil
	})
	if err != nil {
		return err
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return flush()
}

// submitSeal submits a command and then sleeps for as long as the command took, so that it doesn't starve other
// writes.
func (s *Service) submitSeal(ctx context.Context, m *configpb.Seal) (Outcome, error) {
	begin := clock.Mono()
	out, err := s.submit(ctx, KindSeal, m)
	select {
	case <-ctx.Done():
	case <-time.After(clock.Mono().Sub(begin)):
	}
	return out, err
}

// SealedCount returns the number of current contents that are stored encrypted, and the total number of current
// contents.
func (s *Service) SealedCount() (sealed, total int) {
	s.state.Each(func(_ Key, it *Item) bool {
		count := func(how Sealing, clientKey string) {
			if total++; how.Key != nil || len(clientKey) > secret.MaxClientKey {
				sealed++
			}
		}
		if e := it.Formal; e != nil {
			count(e.Sealing, e.EncryptedDataKey)
		}
		for _, g := range it.Grays {
			count(g.Sealing, g.EncryptedDataKey)
		}
		return true
	})
	return sealed, total
}

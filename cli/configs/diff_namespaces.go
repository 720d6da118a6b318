package configs

import (
	"cmp"
	"context"
	"net/url"
	"slices"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/server/base/resource"
	"github.com/nacre-server/nacre/server/base/stages"
)

// rowPair is one configuration in two namespaces. A row is nil if its namespace lacks the configuration.
type rowPair struct{ a, b *client.ConfigRow }

// pairNamespaces pairs the configurations of two namespaces as a promotion does, such as order-test.yml with order-prod.yml.
func pairNamespaces(ctx context.Context, server *client.Client, from, to string) (pairs []rowPair, _ error) {
	namespaces, err := server.Namespaces(ctx)
	if err != nil {
		return nil, err
	}
	var named [2]stages.Named
	var keys [2][]resource.ConfigKey
	rows := make(map[resource.ConfigKey]*client.ConfigRow)
	for side, id := range []string{from, to} {
		named[side] = stages.Named{Stage: stages.Stage{Namespace: id}, Name: id}
		if i := slices.IndexFunc(namespaces, func(n client.NamespaceRow) bool { return n.ID == id }); i >= 0 {
			named[side].Name = cmp.Or(namespaces[i].Name, id)
		}
		all, err := server.ListConfigs(ctx, url.Values{"namespace": {id}})
		if err != nil {
			return nil, err
		}
		for i := range all {
			keys[side] = append(keys[side], all[i].Key())
			rows[all[i].Key()] = &all[i]
		}
	}
	for _, p := range stages.Pairs(named[0], named[1], keys[0], keys[1]) {
		pair := rowPair{a: rows[p.Source]}
		if !p.Missing {
			pair.b = rows[p.Target]
		}
		pairs = append(pairs, pair)
	}
	return pairs, nil
}

// withCounterpart returns a configuration, and its counterpart in the namespace of --with.
func (c *DiffCmd) withCounterpart(ctx context.Context, server *client.Client, k resource.ConfigKey) (a, b diffSide, err error) {
	other := k
	if other.Namespace, err = server.FindNamespace(ctx, c.With); err != nil {
		return a, b, err
	}
	if a, err = currentSide(ctx, server, k); err != nil {
		return a, b, err
	}
	same, err := server.Config(ctx, other)
	switch {
	case err != nil:
		return a, b, err
	case same != nil:
		return a, storedSide(other.String(), same.Content, same.MD5), nil
	case server.UnknownNamespace(other.Namespace) != nil:
		return a, b, server.NotFoundError(ctx, other)
	}
	pairs, err := pairNamespaces(ctx, server, k.Namespace, other.Namespace)
	i := slices.IndexFunc(pairs, func(p rowPair) bool { return p.a != nil && p.b != nil && p.a.Key() == k })
	if i < 0 {
		return a, b, cmp.Or(err, server.NotFoundError(ctx, other))
	}
	b, err = listedSide(ctx, server, pairs[i].b)
	return a, b, err
}

// namespaces compares all configurations of two namespaces.
func (c *DiffCmd) namespaces(env *command.Env, server *client.Client) error {
	ctx := env.Context()
	from, err := server.ExistingNamespace(ctx, c.Namespace)
	if err == nil {
		c.With, err = server.ExistingNamespace(ctx, c.With)
	}
	if err != nil {
		return client.AsNotFound(err)
	}
	if from == c.With {
		return command.Usage("--with is %s, the namespace itself", from)
	}
	pairs, err := pairNamespaces(ctx, server, from, c.With)
	if err != nil {
		return err
	}
	inGroup := func(row *client.ConfigRow) bool {
		return row != nil && resource.MatchPattern(cmp.Or(c.Group, "*"), []byte(row.Group))
	}
	for _, p := range pairs {
		isSame := p.a != nil && p.b != nil && p.a.MD5 == p.b.MD5
		if isSame || !inGroup(p.a) && !inGroup(p.b) {
			continue
		}
		a, err := listedSide(ctx, server, p.a)
		if err != nil {
			return err
		}
		b, err := listedSide(ctx, server, p.b)
		if err != nil {
			return err
		}
		if err := c.show(env, a, b); err != nil {
			return err
		}
	}
	return nil
}

// listedSide returns the content of a listed configuration, or an empty side for nil.
func listedSide(ctx context.Context, server *client.Client, row *client.ConfigRow) (diffSide, error) {
	if row == nil {
		return diffSide{name: "/dev/null"}, nil
	}
	s, err := server.ListedConfig(ctx, row)
	if err != nil {
		return diffSide{}, err
	}
	return storedSide(row.Key().String(), s.Content, s.MD5), nil
}

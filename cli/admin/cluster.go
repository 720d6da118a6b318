// Package admin has the commands for operators: cluster, secrets, audit and user.
package admin

import (
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"slices"
	"text/tabwriter"

	"github.com/nacre-server/nacre/cli/internal/client"
	"github.com/nacre-server/nacre/cli/internal/command"
	"github.com/nacre-server/nacre/cli/internal/output"
	"github.com/nacre-server/nacre/server/base/apitypes"
	"github.com/nacre-server/nacre/server/base/platform"
	"github.com/nacre-server/nacre/server/base/settings"
)

// ClusterCmd holds the commands for clusters.
type ClusterCmd struct {
	NewKey   NewKeyCmd   `cmd:"" name:"new-key" help:"Generate a cluster key."`
	Members  MembersCmd  `cmd:"" help:"Print the cluster members, their state and the leader."`
	Remove   RemoveCmd   `cmd:"" help:"Remove a member from the cluster."`
	Transfer TransferCmd `cmd:"" name:"transfer-leader" help:"Transfer leadership to another member."`
	Recover  RecoverCmd  `cmd:"" help:"Recover a cluster that has permanently lost its quorum."`
}

// NewKeyCmd generates the key that all nodes of a cluster share.
type NewKeyCmd struct{}

// Help implements kong.HelpProvider.
func (*NewKeyCmd) Help() string {
	return "Give the same key to every node, in a file set with --cluster-key-file or in NACRE_CLUSTER_KEY. Anyone with the key can join the cluster and read and change all data."
}

// Run implements the command.
func (*NewKeyCmd) Run(env *command.Env) error {
	var raw [32]byte
	_, _ = rand.Read(raw[:]) // never fails
	return env.PrintSecret(base64.RawURLEncoding.EncodeToString(raw[:]))
}

// MembersCmd prints the cluster members.
type MembersCmd struct {
	output.Flags
	client.ServerFlags
}

// Run implements the command.
func (c *MembersCmd) Run(env *command.Env, server *client.Client) error {
	s := client.ClusterState{Members: []client.ClusterMember{}}
	if err := server.Get(env.Context(), "/cluster", nil, &s); err != nil {
		return err
	}
	return c.Print(env.Stdout, s, func() error { return showMembers(env.Stdout, &s) })
}

func showMembers(out io.Writer, s *client.ClusterState) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	hasNames := slices.ContainsFunc(s.Members, func(m client.ClusterMember) bool { return m.Name != "" })
	if hasNames {
		fmt.Fprint(w, "NAME\t")
	}
	fmt.Fprintln(w, "ADDRESS\tSTATE\tROLE\tLAG\tVERSION\tID\tWHY")
	for _, m := range s.Members {
		if m.Role == "member" && m.ID != "" && m.ID == s.Leader {
			m.Role = "leader" // with MySQL, the node that runs the shared tasks
		}
		if hasNames {
			fmt.Fprint(w, output.OrDash(m.Name), "\t")
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%s\t%s\n", output.OrDash(m.Address), m.State, m.Role, lagOf(s, m), output.OrDash(m.Version), output.OrDash(m.ID), output.OrDash(m.Why))
	}
	if err := w.Flush(); err != nil {
		return err
	}
	if s.Waiting != "" {
		fmt.Fprintf(out, "This node is not ready: %s.\n", s.Waiting)
	}
	_, err := fmt.Fprint(out, s.QuorumText())
	return err
}

// lagOf returns a member's lag, or a dash if no leader has measured it.
func lagOf(s *client.ClusterState, m client.ClusterMember) string {
	isOutOfTouch := m.Role == "none" || m.State == "DOWN" || m.State == "ISOLATION"
	if m.Lag == 0 && (isOutOfTouch || s.Leader == "") {
		return "-"
	}
	return fmt.Sprint(m.Lag)
}

// RemoveCmd removes a member from the cluster.
type RemoveCmd struct {
	Member string `arg:"" help:"Node ID, a prefix of it, node-name, or host:port."`
	Force  bool   `help:"Remove the member even if this breaks the quorum. The cluster may stop accepting writes."`
	client.ServerFlags
}

// Help implements kong.HelpProvider.
func (*RemoveCmd) Help() string {
	return "Stop the removed node: it no longer serves requests. To reuse it, move its data folder aside. The command is refused if the remaining members would have no quorum, unless you set --force."
}

// Run implements the command.
func (c *RemoveCmd) Run(env *command.Env, server *client.Client) error {
	return changeCluster(env, server, "/cluster/remove", apitypes.RemoveMemberBody{Member: c.Member, Force: c.Force}, func(s *client.ClusterState) string {
		return c.Member + " was removed from the cluster. Stop the node if it is still running.\n" + s.QuorumText() +
			"Delete its address from the member list of each node, and from the settings of applications and proxies.\n"
	})
}

// TransferCmd transfers leadership to another member.
type TransferCmd struct {
	To string `arg:"" optional:"" help:"Node ID, a prefix of it, node-name, or host:port of the new leader (default: a member that is up to date)."`
	client.ServerFlags
}

// Run implements the command.
func (c *TransferCmd) Run(env *command.Env, server *client.Client) error {
	return changeCluster(env, server, "/cluster/transfer", apitypes.TransferBody{To: c.To}, func(s *client.ClusterState) string {
		if s.LeaderName() == "" {
			return "Leadership transferred.\n"
		}
		return s.LeaderName() + " is now the leader.\n"
	})
}

// changeCluster sends a cluster change to the server. Then it requests the new state of the cluster, passes it to
// describe, and prints the returned text.
func changeCluster(env *command.Env, server *client.Client, path string, in any, describe func(*client.ClusterState) string) error {
	var out apitypes.MemberAnswer
	if err := server.Call(env.Context(), http.MethodPost, path, nil, in, &out); err != nil {
		return err
	}
	var s client.ClusterState
	if err := server.Get(env.Context(), "/cluster", nil, &s); err != nil {
		s = client.ClusterState{} // the change itself succeeded
	}
	_, err := fmt.Fprint(env.Stdout, describe(&s))
	return err
}

// RecoverCmd makes a node the only member of a new cluster.
type RecoverCmd struct {
	ForceSingle bool   `name:"force-single" help:"Recover the cluster. Writes stored only on the lost nodes are gone. Without this flag, the command only prints the last log entry of the node."`
	DataDir     string `name:"data-dir" env:"NACRE_DATA_DIR" default:"./data" placeholder:"DIR" help:"Data folder of the stopped node."`
}

// Help implements kong.HelpProvider.
func (*RecoverCmd) Help() string {
	return "For clusters that have permanently lost their quorum. Stop the remaining nodes and run this command on each without --force-single to print its last log entry. " +
		"Choose the node with the highest term and, among equal terms, the highest index. " +
		"With --force-single, it becomes the only member of a new cluster and keeps all of its data. Start it with --mode cluster. " +
		"Move the data folders of all other nodes aside; nodes with old data are refused."
}

// Run implements the command.
func (c *RecoverCmd) Run(env *command.Env) error {
	set := settings.Default()
	set.DataDir = c.DataDir
	if err := platform.ActAsOwner(c.DataDir); err != nil {
		return err
	}
	log := command.NewLogger(settings.LogText, slog.LevelWarn, env.Stderr)
	if !c.ForceSingle {
		term, index, err := env.LastEntry(env.Context(), set, log)
		if err == nil {
			_, err = fmt.Fprintf(env.Stdout, "Last log entry of the node in %s: term %d, index %d. Nothing was changed.\n"+
				"Choose the remaining node with the highest term and, among equal terms, the highest index, and run the command there with --force-single.\n"+
				"Writes stored only on other nodes are lost, and their data folders must be moved aside.\n", c.DataDir, term, index)
		}
		return err
	}
	id, err := env.Recover(env.Context(), set, log)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(env.Stdout, "The node in %s is now the only member of cluster %s. Start it with --mode cluster, or in a container with nacre maintenance off.\n"+
		"The other nodes join it once you move their data folders aside. Don't do that to a node that has joined.\n", c.DataDir, id)
	return err
}

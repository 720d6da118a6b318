package advice

import (
	"strings"
)

// statusCommands are the commands that a server suggests when it is unavailable. Such reasons pass as plain
// texts through readiness checks and other nodes, so they can't carry their commands.
var statusCommands = []Command{
	New("restore", "--start-empty"),
	New("restore", "FILE"),
	New("restore"),
	New("backup", "--stale"),
	New("backup"),
	New("migrate", "follow"),
}

// ForStatus returns the commands that a server names in backticks when it says why it is unavailable. Never pass a text that
// can quote a user.
func ForStatus(reason string) (commands []Command) {
	for _, c := range statusCommands {
		if strings.Contains(reason, "`"+c.Text+"`") {
			commands = append(commands, c)
		}
	}
	return commands
}

package probe

import (
	"context"
	"database/sql"
	"errors"
	"strings"
	"time"

	"github.com/go-sql-driver/mysql"
)

// readOnlyQuery is the command with which Nacos distinguishes a primary from its replicas.
const readOnlyQuery = "show global variables where variable_name='read_only'"

// probeMySQL runs the SQL command of c. The instance is healthy if the command succeeds, except if the
// command is readOnlyQuery and returns ON.
func (p *Prober) probeMySQL(ctx context.Context, c Checker, address string) Result {
	cfg := mysql.NewConfig()
	cfg.User, cfg.Passwd, cfg.Net, cfg.Addr = c.User, c.Password, "tcp", address
	cfg.Timeout, cfg.ReadTimeout, cfg.WriteTimeout = time.Second, time.Second, time.Second
	cfg.DialFunc = p.dialer.DialContext
	cfg.Logger = &mysql.NopLogger{}
	connector, err := mysql.NewConnector(cfg)
	if err != nil {
		return Result{Certain: true, Text: truncate(err.Error())}
	}
	db := sql.OpenDB(connector)
	defer db.Close()
	db.SetMaxOpenConns(1)
	rows, err := db.QueryContext(ctx, c.Command)
	if err != nil {
		var refused *mysql.MySQLError
		if errors.As(err, &refused) {
			return Result{Certain: true, Text: truncate(refused.Error())}
		}
		return failedResult(err)
	}
	defer rows.Close()
	if strings.EqualFold(strings.TrimSpace(c.Command), readOnlyQuery) {
		for rows.Next() {
			var name, value string
			if err := rows.Scan(&name, &value); err != nil {
				return failedResult(err)
			}
			if strings.EqualFold(value, "ON") {
				return Result{Certain: true, Text: "the server is read-only"}
			}
		}
	}
	if err := rows.Err(); err != nil {
		return failedResult(err)
	}
	return Result{OK: true, Text: "statement succeeded"}
}

package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// newLoggedServer starts a server that writes a debug log to a file. If the path is "", the file is in its data folder.
func newLoggedServer(path string) (*server, error) {
	s, err := reserve(1000)
	if err != nil {
		return nil, err
	}
	if path == "" {
		path = filepath.Join(s.dir, "debug.log")
	}
	if s.log, err = os.Create(path); err != nil {
		return nil, err
	}
	s.args = []string{"--log-level", "debug"}
	return s, s.start()
}

const connected = `msg="gRPC client connected"`

// logLines returns the lines of the server's log that contain text.
func (s *server) logLines(text string) ([]string, error) {
	log, err := os.ReadFile(s.log.Name())
	return slices.DeleteFunc(strings.Split(string(log), "\n"), func(line string) bool { return !strings.Contains(line, text) }), err
}

// lastConnection returns the connection ID in the last log line about an application, or about any if app is "".
func lastConnection(lines []string, app string) string {
	for _, line := range slices.Backward(lines) {
		if app == "" || attribute(line, "app") == app {
			return attribute(line, "client")
		}
	}
	return "none"
}

// attribute returns an unquoted attribute of a log line.
func attribute(line, name string) string {
	_, rest, _ := strings.Cut(line, " "+name+"=")
	value, _, _ := strings.Cut(rest, " ")
	return value
}

// listenRequests counts the listen requests for a configuration that arrived on an application's last connection.
func (s *server) listenRequests(app, dataID string) (connection string, count int, err error) {
	connections, err := s.logLines(connected)
	if err != nil {
		return "", 0, err
	}
	connection = lastConnection(connections, app)
	requests, err := s.logLines(`msg="gRPC listen request" client=` + connection + " ")
	for _, line := range requests {
		if slices.Contains(strings.Split(attribute(line, "data_ids"), ","), dataID) {
			count++
		}
	}
	return connection, count, err
}

// errForgotten means that the SDK reconnected more than once, and never listened on its last connection. It does that
// by itself if its health check fails at the wrong moment, mostly when it gets no CPU time for seconds.
var errForgotten = errors.New("the SDK reconnected twice and forgot its listener")

// awaitChange waits until a listener of the server's only client receives content after one restart. If it doesn't,
// the error says what the server's log shows.
func (s *server) awaitChange(listener *seen, dataID, content string) error {
	missed := listener.until(content, patience)
	if missed == nil {
		return nil
	}
	connections, err := s.logLines(connected)
	if err != nil {
		return errors.Join(missed, err)
	}
	_, requests, err := s.listenRequests("", dataID)
	if err == nil && requests == 0 && len(connections) > 2 {
		return fmt.Errorf("%w: %w", errForgotten, missed)
	}
	return errors.Join(fmt.Errorf("%w; %d connections, %d listen requests on the last one", missed, len(connections), requests), err)
}

// unlessForgotten runs a check, and once more after errForgotten. If the server causes the second reconnect,
// slowRestart fails both times.
func unlessForgotten(run func() error) error {
	err := run()
	if !errors.Is(err, errForgotten) {
		return err
	}
	fmt.Printf("       %v; the check runs once more\n", err)
	return run()
}

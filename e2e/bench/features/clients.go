package main

import (
	"context"
	"fmt"
	"net"
	"net/http"

	"github.com/nacre-server/nacre/e2e/bench/openapi"
	"github.com/nacre-server/nacre/e2e/bench/payload"
	"github.com/nacre-server/nacre/e2e/bench/wire"
)

// The usual fleet. options.scale multiplies the number of applications.
const (
	applications     = 50
	instancesPerApp  = 10
	listenersPerApp  = 4
	instancePort     = 1 // nothing listens there, so health checks cost little
	fleetNetwork     = 1
	largeAppNetwork  = 2
	largeApp         = "orders"
	largeAppSize     = 1000
	largeAppServices = 20
	largeAppOffline  = 100
)

// hostIP returns the n-th address of a loopback network.
func hostIP(network, n int) string { return fmt.Sprintf("127.%d.%d.%d", network, n/250, n%250+1) }

func largeAppService(n int) string { return fmt.Sprintf("providers:com.example.Orders%02d::", n) }

// connect opens a connection from an address, as the Java SDK does. It stays open until the server stops.
func (s *site) connect(app, ip, module string) (*wire.Conn, error) {
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(ip)}}
	client := wire.NewClient(wire.Options{Addr: s.server.GRPC, Dial: func(ctx context.Context, addr string) (net.Conn, error) {
		return dialer.DialContext(ctx, "tcp4", addr)
	}})
	return client.DialAs(s.ctx, wire.Identity{App: app, IP: ip, Token: s.admin.Token()}, module, nil)
}

func (s *site) register(app, ip string, services ...string) error {
	conn, err := s.connect(app, ip, "naming")
	if err != nil {
		return err
	}
	for _, service := range services {
		if err := conn.Register(openapi.Instance{Service: service, IP: ip, Port: instancePort}); err != nil {
			return err
		}
	}
	return nil
}

func (s *site) listen(app, ip string, files ...file) error {
	conn, err := s.connect(app, ip, "config")
	if err != nil {
		return err
	}
	var ids, md5s []string
	for _, f := range files {
		content, err := conn.Query(f.name)
		if err != nil {
			return err
		}
		ids, md5s = append(ids, f.name), append(md5s, payload.MD5(content))
	}
	_, err = conn.Listen(ids, md5s)
	return err
}

// sharedFile is the file to which all listeners listen, besides that of their application.
var sharedFile = appFile(filesPerStage - 1)

// startFleet starts the applications of the last stage.
func (s *site) startFleet() error {
	return each(applications*s.scale*instancesPerApp, func(i int) error {
		app, ip := i/instancesPerApp, hostIP(fleetNetwork, i)
		if file := appFile(app); i%instancesPerApp < listenersPerApp && file != sharedFile {
			if err := s.listen(appName(app), ip, file, sharedFile); err != nil {
				return err
			}
		}
		return s.register(appName(app), ip, appName(app))
	})
}

// startLargeApp starts an application each of whose instances registers many services, as a Dubbo provider does, and a consumer.
func (s *site) startLargeApp() error {
	var services []string
	for n := range largeAppServices {
		services = append(services, largeAppService(n))
	}
	if err := each(largeAppSize, func(i int) error { return s.register(largeApp, hostIP(largeAppNetwork, i), services...) }); err != nil {
		return err
	}
	consumer, err := s.connect("checkout", hostIP(largeAppNetwork, largeAppSize), "naming")
	if err != nil {
		return err
	}
	return each(len(services), func(i int) error { return consumer.Subscribe(services[i]) })
}

func (s *site) takeHostsOffline() error {
	return each(largeAppOffline, func(i int) error {
		return s.call(http.MethodPost, "/naming/host?over=0s&wait=0s&ip="+hostIP(largeAppNetwork, i), nil, nil)
	})
}

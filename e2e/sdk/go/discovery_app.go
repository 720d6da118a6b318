package main

import (
	"bufio"
	"errors"
	"net"
	"os"
	"slices"
	"strings"

	"github.com/nacos-group/nacos-sdk-go/v2/clients"
	"github.com/nacos-group/nacos-sdk-go/v2/common/constant"
	"github.com/nacos-group/nacos-sdk-go/v2/model"
	"github.com/nacos-group/nacos-sdk-go/v2/vo"

	"nacre/e2e/sdk/go/recipe"
)

// runDiscoveryApp is a provider and consumer of e2e/torture/sdks. The arguments are SERVERS IP DIR PROVIDED CONSUMED LISTEN.
// PROVIDED and CONSUMED are comma-separated services. It keeps the SDK's default timeouts, and retries nothing.
//
// It listens on LISTEN:8080, registers IP:8080, and subscribes. It prints the healthy instances of each list that it
// receives as "list SERVICE=IP:PORT,...". A line of input makes it close the port without deregistering, and it exits
// when the input ends. DiscoveryApp.java, discovery_app.py and discovery_app.mjs do the same.
func runDiscoveryApp(args []string) error {
	if len(args) != 6 {
		return errors.New("usage: outage-app discovery SERVERS IP DIR PROVIDED CONSUMED LISTEN")
	}
	servers, err := parseServers(args[0])
	if err != nil {
		return err
	}
	localIP = args[1]
	listener, err := net.Listen("tcp", args[5]+":8080")
	if err != nil {
		return err
	}
	go acceptAndClose(listener)
	client, err := clients.NewNamingClient(recipe.Client{Servers: servers, LogDir: args[2], CacheDir: args[2]}.Param())
	if err != nil {
		return err
	}
	for service := range strings.SplitSeq(args[3], ",") {
		self := instance(service, localIP, 8080)
		self.GroupName = constant.DEFAULT_GROUP
		if err := register(client, self); err != nil {
			return err
		}
	}
	for service := range strings.SplitSeq(args[4], ",") {
		changed := func(list []model.Instance, _ error) { printList(service, list) }
		if err := client.Subscribe(&vo.SubscribeParam{ServiceName: service, SubscribeCallback: changed}); err != nil {
			return err
		}
	}
	printResult("started", true, nil)
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		printResult("closed", true, listener.Close())
	}
	return nil
}

func acceptAndClose(listener net.Listener) {
	for {
		conn, err := listener.Accept()
		if err != nil {
			return
		}
		_ = conn.Close()
	}
}

func printList(service string, list []model.Instance) {
	healthy := slices.DeleteFunc(slices.Clone(list), func(i model.Instance) bool { return !i.Healthy })
	printResult("list "+service, strings.ReplaceAll(shown(healthy), " ", ","), nil)
}

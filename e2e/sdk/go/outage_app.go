package main

import (
	"bufio"
	"errors"
	"fmt"
	"os"

	"github.com/nacos-group/nacos-sdk-go/v2/clients"
	"github.com/nacos-group/nacos-sdk-go/v2/common/constant"
	"github.com/nacos-group/nacos-sdk-go/v2/vo"

	"nacre/e2e/sdk/go/recipe"
)

// runOutageApp is the application of e2e/torture/sdks. The arguments are SERVERS IP DIR. It keeps the SDK's default
// timeouts and snapshots, retries nothing, and prints each result as SUBJECT=VALUE.
//
// It reads two files, listens to two others, looks up a service and registers with it. It then repeats the reads for
// each line of its input, and exits when the input ends. OutageApp.java, outage_app.py and outage_app.mjs do the same.
func runOutageApp(args []string) error {
	const configGroup, service = "torture", "shop"
	if len(args) > 0 && args[0] == "discovery" {
		return runDiscoveryApp(args[1:])
	}
	if len(args) != 3 {
		return errors.New("usage: outage-app SERVERS IP DIR")
	}
	servers, err := parseServers(args[0])
	if err != nil {
		return err
	}
	localIP = args[1]
	param := recipe.Client{Servers: servers, LogDir: args[2], CacheDir: args[2]}.Param()
	configs, err := clients.NewConfigClient(param)
	if err != nil {
		return err
	}
	read := func() {
		for _, file := range []string{"constant", "optional"} {
			content, err := configs.GetConfig(vo.ConfigParam{DataId: file, Group: configGroup})
			printResult("read "+file, content, err)
		}
	}
	read()
	changed := func(_, _, file, content string) { printResult("holds "+file, content, nil) }
	for _, file := range []string{"changing", "newer"} {
		if err := configs.ListenConfig(vo.ConfigParam{DataId: file, Group: configGroup, OnChange: changed}); err != nil {
			return err
		}
	}
	services, err := clients.NewNamingClient(param)
	if err != nil {
		return err
	}
	found, err := services.SelectInstances(vo.SelectInstancesParam{ServiceName: service, HealthyOnly: true})
	printResult("instances", len(found), err)
	self := instance(service, localIP, 80)
	self.GroupName = constant.DEFAULT_GROUP
	printResult("registered", true, register(services, self))
	printResult("started", true, nil)
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		read()
	}
	return nil
}

func printResult(subject string, value any, err error) {
	if err != nil {
		value = "error: " + err.Error()
	}
	fmt.Printf("%s=%v\n", subject, value)
}

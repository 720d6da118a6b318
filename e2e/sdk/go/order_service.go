package main

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strconv"
	"strings"
	"sync"
	_ "unsafe" // for go:linkname

	"github.com/nacos-group/nacos-sdk-go/v2/clients"
	"github.com/nacos-group/nacos-sdk-go/v2/common/constant"
	"github.com/nacos-group/nacos-sdk-go/v2/vo"
)

// The names of the application in the rollout checks, and the settings that harm it.
const (
	orderService = "order-service"
	orderConfig  = "order-service.yml"
	fatalSetting = "maximum-pool-size: 0"
	sickSetting  = "connection-timeout: 0"
)

// localIP is the address that the SDK reports. It has no setting for it, and otherwise takes that of a network interface.
//
//go:linkname localIP github.com/nacos-group/nacos-sdk-go/v2/util.localIP
var localIP string

// runOrderService is an application that registers an instance and prints each configuration that it uses. It exits on
// fatalSetting or at the end of its input, and is unhealthy with sickSetting. The arguments are SERVERS IP PORT DIR
// [NAMESPACE]. OrderService.java and order_service.py do the same.
func runOrderService(args []string) error {
	if len(args) < 4 {
		return errors.New("usage: order-service SERVERS IP PORT DIR [NAMESPACE]")
	}
	localIP = args[1]
	listener, err := net.Listen("tcp", net.JoinHostPort(localIP, args[2]))
	if err != nil {
		return err
	}
	defer listener.Close()
	servers, err := parseServers(args[0])
	if err != nil {
		return err
	}
	settings := settingsOf(servers, args[3], "", "")
	settings.App, settings.Namespace = orderService, strings.Join(args[4:], "")
	if password != "" {
		settings.User, settings.Password = user, password
	}
	param := settings.Param()
	configs, err := clients.NewConfigClient(param)
	if err != nil {
		return err
	}
	services, err := clients.NewNamingClient(param)
	if err != nil {
		return err
	}
	var mu sync.Mutex
	use := func(_, _, _, content string) {
		mu.Lock()
		defer mu.Unlock()
		if fmt.Println("uses", strings.ReplaceAll(content, "\n", " ")); strings.Contains(content, fatalSetting) {
			os.Exit(1)
		}
		p := instance(orderService, localIP, uint64(listener.Addr().(*net.TCPAddr).Port))
		p.GroupName, p.Healthy = constant.DEFAULT_GROUP, !strings.Contains(content, sickSetting)
		if err := register(services, p); err != nil {
			fmt.Println(err) // the SDK repeats the registration when it reconnects
		}
	}
	config := vo.ConfigParam{DataId: orderConfig, Group: constant.DEFAULT_GROUP, OnChange: use}
	content, err := configs.GetConfig(config)
	if err != nil {
		return err
	}
	use("", "", "", content)
	if err := configs.ListenConfig(config); err != nil {
		return err
	}
	_, err = io.Copy(io.Discard, os.Stdin)
	return err
}

// parseServers parses a comma-separated list of host:port.
func parseServers(list string) (servers []constant.ServerConfig, err error) {
	for address := range strings.SplitSeq(list, ",") {
		host, port, _ := strings.Cut(address, ":")
		number, err := strconv.ParseUint(port, 10, 16)
		if err != nil {
			return nil, err
		}
		servers = append(servers, constant.ServerConfig{IpAddr: host, Port: number})
	}
	return servers, nil
}

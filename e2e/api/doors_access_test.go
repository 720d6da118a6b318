package api

func accessWrites() area { return area{} }

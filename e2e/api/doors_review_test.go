package api

func reviewWrites() area { return area{} }

module storm

// The first version that reports the key exchange of a connection.
go 1.25

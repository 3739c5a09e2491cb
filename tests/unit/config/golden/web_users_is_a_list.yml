basic_auth_users: [admin]
